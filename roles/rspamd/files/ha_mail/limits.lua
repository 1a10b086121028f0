-- Sending limits of an account: leaky buckets in Valkey. Without Valkey there are no limits.
--
-- rspamd's module ratelimit reserves recipients in one request and releases them in a second. A failover between the
-- two lowers the account's limit for as long as it keeps sending. This script needs one request.
local lua_redis = require 'lua_redis'
local message = require 'ha_mail.message'
local senders = require 'ha_mail.senders'

local settings = require 'ha_mail.settings'
local valkey = lua_redis.parse_redis_server('ha_mail')
local unlimited, exports = {}, {}
for _, name in ipairs(settings.unlimited) do
  unlimited[name] = true
end

-- Returns the period whose limit the message would exceed, or counts it and returns "".
local SCRIPT = [[
local now = tonumber(redis.call('TIME')[1])
local stored = redis.call('HMGET', KEYS[1], 'hour', 'day', 'at')
local elapsed, levels = math.max(0, now - tonumber(stored[3] or now)), {}
for index, seconds in ipairs({ 3600, 86400 }) do
  local limit = tonumber(ARGV[index])
  levels[index] = limit > 0 and math.max(0, tonumber(stored[index] or 0) - elapsed * limit / seconds) + ARGV[3] or 0
  if levels[index] > limit then
    return ({ 'hour', 'day' })[index]
  end
end
redis.call('HSET', KEYS[1], 'hour', levels[1], 'day', levels[2], 'at', now)
redis.call('EXPIRE', KEYS[1], 86400)
return ''
]]

-- Sets state.exceeded to "hour" or "day" if the login may not send this message now.
function exports.count(task, state)
  local login = state.login
  if state.source ~= 'submission' or state.forbidden_author or unlimited[login] or unlimited[message.domain(login)] then
    return
  end
  local _, recipients = task:has_recipients('smtp')
  -- Backups leave out keys with this prefix.
  local key = 'RL:' .. login
  local arguments = { SCRIPT, '1', key, tostring(settings.recipients_per_hour), tostring(settings.recipients_per_day),
                      tostring(recipients) }
  lua_redis.redis_make_request(task, valkey, key, true, function(err, period)
    if not err and (period == 'hour' or period == 'day') then
      state.exceeded = period
      senders.request(task, { limited = login }, function() end)
    end
  end, 'EVAL', arguments)
end

return exports
