-- Chooses the domain and the key of a DKIM signature or ARC seal.
local rspamd_util = require 'rspamd_util'
local message = require 'ha_mail.message'

local settings = require 'ha_mail.settings'
local keys = rspamd_config:get_all_opt('ha_mail_keys')
local CACHE_SECONDS = 30
local NOT_FOUND = { ['requested record is not found'] = true, ['no records with this name'] = true }
local cache, all_keys, exports = {}, {}, {}
for index in ipairs(keys.selectors) do
  all_keys[index] = index
end

local function signing_domain(state)
  local author = state.authors[1]
  if state.source ~= 'inbound' and author and author.domain ~= '' then
    return author.domain
  end
  -- A redirect of foreign mail was sealed when it came in, and must not get our signature.
  return state.source ~= 'local' and not state.trusted and settings.service_name or nil
end

local function shows_key(records, index)
  return #records == 1 and (';' .. records[1]:gsub('%s', '') .. ';'):find(';p=' .. keys.public[index] .. ';', 1, true)
end

-- Sets state.keys to the first key that DNS shows. If it shows none or fails, all keys sign, so mail keeps flowing
-- and one signature verifies wherever one key is visible.
function exports.choose_keys(task, state)
  local domain = signing_domain(state)
  state.signing_domain, state.keys = domain, all_keys
  if not domain or state.source == 'check' then
    return
  end
  local cached = cache[domain] or { keys = all_keys, at = -math.huge }
  if rspamd_util.get_ticks() - cached.at < CACHE_SECONDS then
    state.keys = cached.keys
    return
  end
  local function remember(chosen)
    state.keys, cache[domain] = chosen, { keys = chosen, at = rspamd_util.get_ticks() }
  end
  local function try(index)
    task:get_resolver():resolve_txt {
      task = task,
      name = keys.selectors[index] .. '._domainkey.' .. domain,
      forced = true,
      callback = function(_, _, records, err)
        if err and not NOT_FOUND[err] then
          remember(cached.keys)
        elseif records and shows_key(records, index) then
          remember({ index })
        elseif index < #all_keys then
          try(index + 1)
        else
          remember(all_keys)
        end
      end,
    }
  end
  try(1)
end

local function parameters(state, index)
  return { domain = state.signing_domain, selector = keys.selectors[index], rawkey = keys.private[index] }
end

-- Returns whether all signatures that the message needs were made.
function exports.sign(task, state)
  for _, index in ipairs(state.signing_domain and state.keys or {}) do
    if not rspamd_plugins.dkim.sign(task, parameters(state, index)) then
      return false
    end
    state.signed = state.signed or state.signing_domain .. '/' .. keys.selectors[index]
  end
  return true
end

-- All inbound mail is sealed, because a Sieve script may forward it when the client's address is no longer known.
function exports.arc_key(task)
  local state = message.state(task)
  return state.scored and state.signing_domain and parameters(state, state.keys[1])
end

return exports
