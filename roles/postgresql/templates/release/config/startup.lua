-- SPDX-License-Identifier: GPL-3.0-or-later
-- Reads the first message of a session, and sets txn.way to "tls" or "unpooled" if it is not for the pooler.
-- https://www.postgresql.org/docs/17/protocol-message-formats.html

local SSL_REQUEST, CANCEL_REQUEST, PROTOCOL_3 = 80877103, 80877102, 3
local LONGEST = 10000
-- Process numbers of Linux are below this. The pooler's keys are random.
local PROCESSES = 1 << 22
-- What PgBouncer sets on the server for each client, or ignores.
local POOLED = {
  user = true, database = true, application_name = true, client_encoding = true, datestyle = true, intervalstyle = true, timezone = true,
  standard_conforming_strings = true, extra_float_digits = true, replication = true,
}

local function has_options(parameters)
  for name, value in string.gmatch(parameters, "([^\0]+)\0([^\0]*)\0") do
    if value ~= "" and not POOLED[string.lower(name)] and string.sub(name, 1, 5) ~= "_pq_." then
      return true
    end
  end
  return false
end

core.register_action("read_startup", { "tcp-req" }, function(txn)
  local head = txn.req:data(0, 8)
  if not head or #head < 8 then
    return
  end
  local length, code = string.unpack(">I4I4", head)
  if code == SSL_REQUEST then
    txn.req:remove(0, 8)
    txn.res:send("S")
    return txn:set_var("txn.way", "tls")
  end
  local message = length >= 12 and length <= LONGEST and txn.req:data(0, length)
  if not message or #message < length then
    return
  end
  local cancels = code == CANCEL_REQUEST and string.unpack(">I4", message, 9) < PROCESSES
  if cancels or (code >> 16 == PROTOCOL_3 and has_options(string.sub(message, 9))) then
    txn:set_var("txn.way", "unpooled")
  end
end)
