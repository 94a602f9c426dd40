-- SPDX-License-Identifier: GPL-3.0-or-later
-- Keeps slow servers in a backend while none of its servers answers in time. Without them every request would get 503.
-- A server is slow if its host accepts the connection, and the check then times out. One that refuses, that fails its
-- check, or whose host is gone, leaves as usual. The argument is the checks' `fastinter`, in milliseconds.

local PAUSE = tonumber((...))
-- Seconds after which they count as hung, and are marked down.
local PATIENCE = 30

-- The servers that are up, if all of them are slow.
local function last_servers(backend)
  local slow = {}
  for _, server in pairs(backend.servers) do
    local stats = server:get_stats()
    if string.sub(stats.status, 1, 2) == "UP" then
      if not string.find(stats.check_status or "", "L[67]TOUT") then
        return {}
      end
      table.insert(slow, server)
    end
  end
  return slow
end

-- It takes two failed checks to mark a server down, so the count is reset between the first and the second.
core.register_task(function()
  local waited = {}
  while true do
    core.msleep(PAUSE)
    for name, backend in pairs(core.backends) do
      local slow = last_servers(backend)
      waited[name] = #slow > 0 and (waited[name] or 0) + PAUSE or 0
      if waited[name] <= PATIENCE * 1000 then
        for _, server in ipairs(slow) do
          server:check_force_up()
        end
      end
    end
  end
end)
