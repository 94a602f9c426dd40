-- SPDX-License-Identifier: GPL-3.0-or-later
-- What the router tells the applications' proxies and the gate, and what a drain may tell the router.

-- A drain ends by itself, so a run that is killed leaves no member drained.
local DRAIN_SECONDS = 300
-- A switchover is shorter, so the proxies do not notice it.
local WITHOUT_PRIMARY_SECONDS = 5

local file = assert(io.open("/run/secrets/control_password"))
local password = file:read("l")
file:close()
local drained_until = 0

local function is_up(server)
  return string.sub(server:get_stats().status, 1, 2) == "UP"
end

-- The one member whose Patroni holds the leader lock. HAProxy takes all servers for up until their first check.
local function primary()
  local found = {}
  for name, server in pairs(core.backends.primary.servers) do
    if is_up(server) then
      table.insert(found, name)
    end
  end
  return #found == 1 and found[1] or nil
end

local function answer(applet, status, body)
  applet:set_status(status)
  applet:add_header("content-type", "application/json")
  applet:add_header("content-length", string.len(body))
  applet:start_response()
  applet:send(body)
end

-- Holds a pooler's new connection while there is no primary.
core.register_action("hold", { "tcp-req" }, function()
  for _ = 1, 800 do
    if primary() then
      return
    end
    core.msleep(50)
  end
  return act.DENY
end)

-- 404 makes a proxy send new connections to other members and keep those that it has.
core.register_service("ready", "http", function(applet)
  local name, drained = primary(), core.now().sec < drained_until
  local poolers = is_up(core.backends.transaction.servers.pooler) and is_up(core.backends.session.servers.pooler)
  local lost = not name and core.backends.primary:get_stats().lastchg >= WITHOUT_PRIMARY_SECONDS
  local body = string.format('{"primary":"%s","poolers":%s,"drained":%s}', name or "", poolers, drained)
  answer(applet, (drained or lost or not poolers) and 404 or 200, body)
end)

-- POST /drain, /undrain, and /primary/NAME, which saves the time until the next checks. These correct a wrong name.
core.register_service("control", "http", function(applet)
  local given = applet.headers["authorization"]
  if not given or given[0] ~= "Bearer " .. password then
    return answer(applet, 401, "{}")
  end
  local servers, changed = core.backends.primary.servers, true
  local named = string.match(applet.path, "^/primary/(.+)$")
  if applet.path == "/drain" then
    drained_until = core.now().sec + DRAIN_SECONDS
  elseif applet.path == "/undrain" then
    changed, drained_until = core.now().sec < drained_until, 0
  elseif named and servers[named] then
    for name, server in pairs(servers) do
      if name == named then
        server:check_force_up()
      else
        server:check_force_down()
      end
    end
  else
    return answer(applet, 400, "{}")
  end
  answer(applet, 200, string.format('{"changed":%s}', changed))
end)
