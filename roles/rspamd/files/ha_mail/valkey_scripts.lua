-- Makes rspamd send its Valkey scripts with each call.
--
-- rspamd 3.12 uploads a script once. If Valkey is down at that moment, as after a reboot or during a failover, the
-- Bayes classifier stays off until rspamd restarts.
local lua_redis = require 'lua_redis'
local lua_util = require 'lua_util'

local scripts = {}

function lua_redis.add_redis_script(text, servers)
  table.insert(scripts, { text = text, servers = servers })
  return #scripts
end

function lua_redis.load_redis_script_from_file(name, servers, directory)
  local file = assert(io.open((directory or rspamd_paths.LUALIBDIR) .. '/redis_scripts/' .. name))
  local text = lua_util.strip_lua_comments(file:read('*all'))
  file:close()
  return lua_redis.add_redis_script(text, servers)
end

function lua_redis.exec_redis_script(id, call, callback, keys, values)
  local arguments = { scripts[id].text, tostring(#keys), unpack(keys) }
  for _, value in ipairs(values or {}) do
    table.insert(arguments, value)
  end
  local servers, sent = scripts[id].servers, nil
  if call.task then
    sent = lua_redis.redis_make_request(call.task, servers, call.key, call.is_write, callback, 'EVAL', arguments)
  else
    sent = lua_redis.redis_make_request_taskless(call.ev_base, rspamd_config, servers, call.key, call.is_write,
        callback, 'EVAL', arguments)
  end
  if not sent then
    callback('cannot connect to Valkey')
  end
  return true
end
