-- Managed by novacorrente.platform, role app.

-- Holds a new connection while a service has no server for it, as during a failover, or more than `most`, as while two claim to be the master.
local function hold(txn, backend, most, seconds)
  for _ = 1, seconds * 20 do
    local up = txn.f:nbsrv(backend)
    if up >= 1 and up <= tonumber(most) then
      return
    end
    core.msleep(50)
  end
  return act.DENY
end

core.register_action("hold", { "tcp-req" }, function(txn, backend, most)
  return hold(txn, backend, most, 25)
end, 2)

-- A connection to another application begins with one line inside TLS: the port that is wanted, and the callers' token.
core.register_action("introduce", { "tcp-req" }, function(txn, backend, token)
  local line = string.format("%d %s\n", txn.f:dst_port(), token)
  if txn.req:prepend(line) ~= string.len(line) then
    return act.DENY
  end
  return hold(txn, backend, math.huge, 50)
end, 2)

core.register_action("admit", { "tcp-req" }, function(txn)
  local line = txn.req:line() or ""
  local port, token = string.match(line, "^(%d+) (%x+)\n$")
  if token and (token == os.getenv("PLATFORM_TOKEN_1") or token == os.getenv("PLATFORM_TOKEN_2")) then
    txn.req:remove(0, string.len(line))
    txn:set_var("sess.port", port)
  end
end)

-- Sends a service's greeting, whose lines are separated by |, before the application's first command, and keeps the answers from the application.
core.register_action("greet", { "tcp-req" }, function(txn, lines)
  txn.req:prepend(string.gsub(lines, "|", "\r\n") .. "\r\n")
end, 1)

core.register_action("greeted", { "tcp-res" }, function(txn, count)
  for _ = 1, tonumber(count) do
    local line = txn.res:line()
    if line ~= "+OK\r\n" then
      return act.DENY
    end
    txn.res:remove(0, string.len(line))
  end
end, 1)

-- The containers that have been healthy and have passed the smoke test. HAProxy itself takes a server for up until its first check.
local admitted = {}

-- Whether the last check of a server passed, and the same with its details as JSON.
local function check(server)
  if server == nil then
    return true, '{"passed":true}'
  end
  local stats = server:get_stats()
  local result = string.match(stats.check_status or "", "%w+") or ""
  local passed = result == "L4OK" or result == "L7OK"
  local step = string.gsub(stats.last_chk or "", '[%c"\\\128-\255]', "")
  return passed, string.format('{"passed":%s,"result":"%s","status":%d,"step":"%s","seconds":%d}',
    passed, result, tonumber(stats.check_code) or 0, step, tonumber(stats.lastchg) or 0)
end

-- 200 while a container takes requests. The body is for the gate (module app_gate).
core.register_service("ready", "http", function(applet)
  local serves, replicas = false, {}
  for name, server in pairs(core.backends.app.servers) do
    local smoke = core.backends.smoke and core.backends.smoke.servers[name]
    local healthy, health = check(server)
    local works, test = check(smoke)
    if healthy and works and not admitted[name] then
      admitted[name] = true
      if smoke then
        smoke:check_disable()
      end
    end
    local ready = admitted[name] == true and string.sub(server:get_stats().status, 1, 2) == "UP"
    serves = serves or ready
    table.insert(replicas, string.format('"%s":{"ready":%s,"health":%s,"smoke":%s}', name, ready, health, test))
  end
  local requests, errors, total_time = 0, 0, 0
  for _, backend in ipairs({ core.backends.app, core.backends["app-reads"] }) do
    local stats = backend:get_stats()
    for class = 1, 5 do
      local answers = stats["hrsp_" .. class .. "xx"]
      requests, total_time = requests + answers, total_time + answers * stats.rtime
    end
    errors = errors + stats.hrsp_5xx
  end
  local body = string.format('{"replicas":{%s},"requests":%d,"errors":%d,"milliseconds":%d}',
    table.concat(replicas, ","), requests, errors, total_time // math.max(1, requests))
  applet:set_status(serves and 200 or 503)
  applet:add_header("content-type", "application/json")
  applet:add_header("content-length", string.len(body))
  applet:start_response()
  applet:send(body)
end)
