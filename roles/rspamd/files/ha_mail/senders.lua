-- Asks ha-mail-senders which authors of a message are ours, and whether its login may send as them.
local rspamd_tcp = require 'rspamd_tcp'
local ucl = require 'ucl'
local message = require 'ha_mail.message'

local MAX_AUTHORS = 10
local MAX_ADDRESS_BYTES = 1000
local TIMEOUT_SECONDS = 8
local exports = {}

-- Calls back with the response, or not at all.
function exports.request(task, request, callback)
  rspamd_tcp.request {
    task = task,
    host = '/run/ha-mail-senders',
    timeout = TIMEOUT_SECONDS,
    data = ucl.to_format(request, 'json-compact') .. '\n',
    stop_pattern = '\n',
    callback = function(err, line)
      local parser = ucl.parser()
      if not err and parser:parse_string(tostring(line)) and not parser:get_object().error then
        callback(parser:get_object())
      end
    end,
  }
end

-- Sets state.authors to [{address, domain, allowed}] and calls back, but only if every lookup succeeds.
function exports.look_up(task, state, callback)
  local addresses = (state.trusted or state.source == 'check') and {} or message.authors(task)
  state.too_many_authors = #addresses > MAX_AUTHORS
  local authors = {}
  local function look_up_next()
    local address = not state.too_many_authors and addresses[#authors + 1]
    if not address then
      state.authors = authors
      return callback()
    end
    exports.request(task, { login = state.login, address = address:sub(-MAX_ADDRESS_BYTES) }, function(response)
      authors[#authors + 1] = { address = address, domain = response.domain, allowed = response.allowed }
      if not response.allowed then
        state.forbidden_author = address
      end
      look_up_next()
    end)
  end
  look_up_next()
end

return exports
