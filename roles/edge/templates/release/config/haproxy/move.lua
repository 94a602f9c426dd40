-- SPDX-License-Identifier: GPL-3.0-or-later
-- Holds requests while the platform moves to another server. The state is serve, hold or forward.
-- The arguments are the map that the rules read, and the file that keeps the state over a restart.

local MAP, FILE = ...
local state = "serve"

local function set_state(new)
  core.set_map(MAP, "state", new)
  state = new
end

core.register_init(function()
  local file = io.open(FILE)
  if file then
    set_state(file:read("l"))
    file:close()
  end
end)

core.register_cli({"move"}, "move [STATE] : show or set what happens to requests", function(applet, _, new)
  if new and new ~= "" then
    set_state(new)
  end
  applet:send(state .. "\n")
end)

core.register_action("wait_for_move", {"tcp-req", "http-req"}, function()
  while state == "hold" do
    core.msleep(100)
  end
end)
