-- SPDX-License-Identifier: GPL-3.0-or-later
-- Closes the sessions of a server that is marked down, in the TCP backends that the arguments name.
-- HAProxy 3.0's own "on-marked-down shutdown-sessions" leaves a client that is still being connected open for ever.
-- So this waits until such sessions have been connected, or have gone to another server.

-- Seconds, for a server that answers its checks and for one that does not. The second exceeds "timeout connect".
local ANSWERING, SILENT = 0.25, 2.5

local backends = {}
for _, name in ipairs({ ... }) do
  backends[name] = true
end

local function cut(server)
  local check = server:get_stats().check_status or ""
  local answers = string.find(check, "L7") and not string.find(check, "TOUT")
  core.msleep(math.floor(1000 * (answers and ANSWERING or SILENT)))
  if string.sub(server:get_stats().status, 1, 2) ~= "UP" then
    server:shut_sess()
  end
end

core.event_sub({ "SERVER_DOWN" }, function(_, data)
  if backends[data.proxy_name] then
    core.register_task(cut, data.reference)
  end
end)
