-- The role's variables, from the section ha_mail of rspamd.conf.
local parser = require('ucl').parser()
assert(parser:parse_string(rspamd_config:get_all_opt('ha_mail').json))
return parser:get_object()
