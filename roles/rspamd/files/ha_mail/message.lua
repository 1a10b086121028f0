-- Where a message comes from, and which authors it names.
local lua_maps = require 'lua_maps'

local settings = require 'ha_mail.settings'
local trusted_networks = lua_maps.map_add_from_ucl(settings.trusted_networks, 'radix', 'trusted networks')
local SOURCES = { submission = true, ['local'] = true, check = true }
local MAX_HEADER_BYTES = 256 * 1024
local MAX_PARTS = 5000
local BOUNDARY = require('rspamd_regexp').create([[/[\r\n]--(?!-*\s)/r]])
local exports = {}

-- The table in which the stages of one scan record their findings.
function exports.state(task)
  local state = task:cache_get('ha_mail')
  if not state then
    local daemon_name, client = tostring(task:get_request_header('MTA-Name')), task:get_from_ip()
    state = { source = SOURCES[daemon_name] and daemon_name or 'inbound', login = (task:get_user() or ''):lower() }
    state.trusted = state.source == 'inbound' and client and client:is_valid() and trusted_networks:get_key(client)
    state.scored = state.source == 'inbound' and not state.trusted
    task:cache_set('ha_mail', state)
  end
  return state
end

-- Why parsing the message would take too long, if it would.
function exports.exceeded_limit(task)
  local content = task:get_content()
  if #content > MAX_HEADER_BYTES and not tostring(content:span(1, MAX_HEADER_BYTES)):find('\r\n\r\n', 1, true) then
    return 'The headers of the message are larger than 256 kB'
  elseif BOUNDARY:matchn(content, MAX_PARTS + 2, true) > MAX_PARTS + 1 then
    return 'The message has more than 5000 MIME parts, or lines that look like their boundaries'
  end
end

-- A header without its comments, and with the text of each quoted string reduced to one word without "@".
local function without_comments(header)
  local kept, depth, quoted, escaped = {}, 0, false, false
  for character in header:gmatch('.') do
    if escaped then
      escaped = false
      kept[#kept + 1] = quoted and (character:match('[^%s@<>,;:]') or '_') or nil
    elseif character == '\\' and (quoted or depth > 0) then
      escaped = true
    elseif character == '"' and depth == 0 then
      quoted = not quoted
    elseif quoted then
      kept[#kept + 1] = character:match('[^%s@<>,;:]') or '_'
    elseif character == '(' then
      depth = depth + 1
    elseif character == ')' and depth > 0 then
      depth = depth - 1
    elseif depth == 0 then
      kept[#kept + 1] = character
    end
  end
  return (quoted or depth > 0) and header:gsub('["()]', ' ') or table.concat(kept)
end

-- Every address that a mail client may take for an author, in lower case; rspamd's own reading comes first.
-- Parsers disagree on "From: a@example.org <b@example.org>", so both count.
function exports.authors(task)
  local authors, seen = {}, {}
  local function add(address)
    address = address:lower()
    if address:find('@.') and not seen[address] then
      seen[address] = true
      authors[#authors + 1] = address
    end
  end
  for _, author in ipairs(task:get_from({ 'mime', 'orig' }) or {}) do
    -- rspamd loses a quoted local part. The loop below finds that address, with the same domain.
    add(author.user ~= '' and author.addr or '')
  end
  for _, header in ipairs(task:get_header_full('From') or {}) do
    local text = without_comments(header.value or ''):gsub('%s+', ' '):gsub(' ?@ ?', '@')
    for word in text:gmatch('[^ <>,;:]+') do
      if not word:find('^=%?.*%?=$') then
        add(word)
      end
    end
  end
  return authors
end

function exports.domain(address)
  return address:match('^.*@(.*)$') or ''
end

function exports.envelope_sender(task)
  return (((task:get_from({ 'smtp', 'orig' }) or {})[1] or {}).addr or ''):lower()
end

return exports
