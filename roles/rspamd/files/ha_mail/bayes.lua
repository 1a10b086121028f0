-- Gives the Bayes classifier more weight than rspamd does, and tells it who sent a message.
-- tests/bench/spam-filter measures the effect of each number here.
local lua_stat = require 'lua_stat'
local message = require 'ha_mail.message'

-- A certain verdict is enough for Junk, also where the block lists are off or know nothing.
rspamd_config:set_metric_symbol { name = 'BAYES_SPAM', score = 12, group = 'statistics', priority = 1 }
rspamd_config:set_metric_symbol { name = 'BAYES_HAM', score = -5, group = 'statistics', priority = 1 }

-- rspamd counts pairs of neighbouring tokens, so each of these counts three times. It ignores them in very short mail.
local REPETITIONS = 4

local function sender_tokens(task)
  local author = (((task:get_from({ 'mime', 'orig' }) or {})[1] or {}).addr or ''):lower()
  return {
    '#from:' .. author,
    '#from-domain:' .. message.domain(author),
    '#id-domain:' .. message.domain(task:get_header('Message-ID') or ''):lower(),
    '#list:' .. (task:get_header('List-Id') or ''),
  }
end

local packaged_generator = lua_stat.gen_stat_tokens

function lua_stat.gen_stat_tokens(config)
  local packaged_tokens = packaged_generator(config)
  return function(task)
    local tokens = packaged_tokens(task)
    for _, token in ipairs(sender_tokens(task)) do
      for _ = 1, REPETITIONS do
        table.insert(tokens, token)
      end
    end
    return tokens
  end
end
