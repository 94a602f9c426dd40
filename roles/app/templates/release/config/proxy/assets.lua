-- SPDX-License-Identifier: GPL-3.0-or-later
-- Managed by novacorrente.platform, role app. Answers for the hashed files that another release on this host has and this one lacks.
-- The module release fills /assets (plugins/module_utils/_release/assets.py).

local TYPES = {
  js = "text/javascript", mjs = "text/javascript", css = "text/css", wasm = "application/wasm",
  woff = "font/woff", woff2 = "font/woff2", ttf = "font/ttf", otf = "font/otf", svg = "image/svg+xml", png = "image/png",
  jpg = "image/jpeg", jpeg = "image/jpeg", gif = "image/gif", webp = "image/webp", avif = "image/avif", ico = "image/x-icon",
}

local own = {}
local list = io.open("/assets/lists/" .. os.getenv("PLATFORM_IMAGE"))
if list then
  for key in list:lines() do
    own[key] = true
  end
  list:close()
end

local function decoded(part)
  return (string.gsub(part, "%%(%x%x)", function(code) return string.char(tonumber(code, 16)) end))
end

local function is_kept(key)
  local file = string.match(key, "^[%w_.~@%[%]()+-]+$") and io.open("/assets/files/" .. key)
  return file and file:close()
end

-- The question has no body, and wants a whole answer.
local LEFT_OUT = { "^connection$", "^content%-", "^transfer%-encoding$", "^upgrade$", "^expect$", "^range$", "^if%-" }

local function question(txn)
  local lines = { "GET " .. txn.sf:pathq() .. " HTTP/1.1", "connection: close" }
  for line in string.gmatch(txn.sf:req_hdrs(), "[^\r\n]+") do
    local name, is_wanted = string.lower(string.match(line, "^[^:]*")), true
    for _, pattern in ipairs(LEFT_OUT) do
      is_wanted = is_wanted and not string.find(name, pattern)
    end
    if is_wanted then
      table.insert(lines, line)
    end
  end
  return table.concat(lines, "\r\n") .. "\r\n\r\n"
end

-- Asks the application for the path with the visitor's headers, so that its login applies. One that lets the visitor in
-- answers 404, or 200 with the page that it has for all unknown paths.
local function is_admitted(txn)
  for _, server in pairs(core.backends.app.servers) do
    local address, port = string.match(server:get_addr() or "", "^(.+):(%d+)$")
    if address and string.sub(server:get_stats().status, 1, 2) == "UP" then
      local socket = core.tcp()
      socket:settimeout(10)
      local line = socket:connect(address, tonumber(port)) and socket:send(question(txn)) and socket:receive("*l")
      socket:close()
      if line then
        local status = string.match(line, "^HTTP/%S+ (%d+)")
        return status == "404" or status == "200"
      end
    end
  end
  return false
end

-- Sets txn.asset to the name of the kept file for the request's path.
core.register_action("find_asset", { "http-req" }, function(txn)
  local folder, name = string.match(txn.sf:path(), "([^/]*)/([^/]+)$")
  if not list or not name or not TYPES[string.match(name, "%.(%w+)$") or ""] then
    return
  end
  for _, key in ipairs({ decoded(name), decoded(folder .. "--" .. name) }) do
    if own[key] then
      return
    elseif is_kept(key) then
      if is_admitted(txn) then
        txn:set_var("txn.asset", key)
      end
      return
    end
  end
end)

core.register_service("asset", "http", function(applet)
  local key = applet:get_var("txn.asset")
  local file = assert(io.open("/assets/files/" .. key, "rb"))
  applet:set_status(200)
  applet:add_header("content-type", TYPES[string.match(key, "%.(%w+)$")])
  applet:add_header("content-length", file:seek("end"))
  -- Not for long: an application may change its files when it starts, and this is the image's.
  applet:add_header("cache-control", "private, max-age=60")
  applet:add_header("x-content-type-options", "nosniff")
  applet:start_response()
  file:seek("set")
  while applet.method ~= "HEAD" do
    local part = file:read(65536)
    if not part then
      break
    end
    applet:send(part)
  end
  file:close()
end)
