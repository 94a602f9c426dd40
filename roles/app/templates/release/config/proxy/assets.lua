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
      return txn:set_var("txn.asset", key)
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
