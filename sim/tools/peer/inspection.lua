-- Finds out what a node has published, by fetching the test file from it, and passes that to the judge.
local answer = require("sim.tools.peer.answer")
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local native = require("sim.tools.peer.native")
local inspection = {}

local SECOND = client.SECOND
-- The node may wait this long before it requests a missing file, or serves one that it has received.
local PATIENCE_NS = 15 * SECOND
-- A node that need not do anything more is still watched this long, in case it publishes wrong bytes.
local WATCH_NS = SECOND
local TIMEOUT_NS = 10 * SECOND
local SURPLUS_NS = SECOND // 20 -- the wait for bytes beyond the file, unless the node closes

local inspect_after ---@type fun(file: peer.Probe, span_ns: integer)

-- Returns the fault of a node that lacks the file and does nothing more.
local function fault_of_inaction(file)
  if file.size_bytes == 0 and file:is_excused("cannot_serve_empty_files") then return nil end
  if file.must_have_file then return "not_served" end
  if file.asked_count == 0 then return "not_asked" end
  local may_give_up = file.asked_count >= answer.ATTEMPT_COUNT
    or file.staged_bytes_max == file.size_bytes and file:is_excused("trusts_full_part_files")
  return not may_give_up and "not_asked_again" or nil
end

-- Returns the time from which the node has had no other work that could delay this file.
local function idle_since_ns(file)
  local since_ns = file.active_ns
  for _, other in ipairs(file.origin.has_queue and file.origin.probes or {}) do
    if not other:is_overdue(other.answer_index) then
      since_ns = math.max(since_ns, other.open_count > 0 and native.now_ns() or other.active_ns)
    end
  end
  return since_ns
end

-- Calls `done` with the node's ack, which is empty if none came, and with the body.
local function fetch(file, offset, done)
  local link, ack, body, size_bytes = events.dial(), {}, "", file.size_bytes - offset
  function link.on_connected()
    native.write_link(link.handle, (native.step_fetch(file:start_fetch(offset), "connected")))
  end
  function link.on_ended()
    events.close(link)
    done(ack, body)
  end
  local function on_body(bytes)
    body = body .. bytes
    if ack.status ~= "ok" or #body > size_bytes then return link.on_ended() end
    if #body == size_bytes then events.arm(link, SURPLUS_NS, link.on_ended) end
  end
  events.read_message(link, function(message)
    ack, link.on_received = message, on_body
    on_body(select(2, client.split_frame(link.input)))
  end)
  link.probe = file
  events.arm(link, TIMEOUT_NS, link.on_ended)
end

-- A test of the server has only one file, so offsets in files of other sizes are tested here.
local function inspect_tail(file)
  local offset = file.size_bytes // 3
  if offset == 0 or native.release ~= "current" then return file:conclude() end
  fetch(file, offset, function(ack, body)
    local is_wrong = ack.byte_offset == offset
      and body ~= file.content:sub(offset + 1, offset + #body)
    file:conclude(is_wrong and "wrong_tail" or nil)
  end)
end

-- While the file is missing, the inspection is repeated at growing intervals until the node's time is up.
local function on_inspected(file, ack, body, began_ns)
  if file.is_judged then return end
  if ack.status == "ok" then
    if ack.size_bytes ~= file.size_bytes or ack.sha256 ~= file.sha256 then
      return file:conclude("wrong_bytes")
    end
    if #body < file.size_bytes then return file:conclude("truncated") end
    if not file:on_published(body) then return file:conclude() end
    if file.open_count == 0 then return inspect_tail(file) end
  end
  if file.open_count > 0 then return end -- The end of the answer starts another inspection.
  local fault = fault_of_inaction(file)
  if began_ns >= (fault and idle_since_ns(file) + PATIENCE_NS or file.active_ns + WATCH_NS) then
    return file:conclude(fault, file.must_have_file and file.is_unusual)
  end
  inspect_after(file, math.min(native.now_ns() - file.active_ns, WATCH_NS))
end

local function inspect(file)
  local began_ns = native.now_ns()
  fetch(file, 0, function(ack, body) on_inspected(file, ack, body, began_ns) end)
end

function inspect_after(file, span_ns) events.arm(file, span_ns, function() inspect(file) end) end

--- Starts to wait for the node's next action, after the registration or an answer.
---@param file peer.Probe
function inspection.await(file)
  local first_ns = file.may_have_file and WATCH_NS or PATIENCE_NS
  file.active_ns = native.now_ns()
  inspect_after(file,
    file.asked_count == 0 and first_ns or (file.may_have_file and 10 or 300) * SECOND // 1000)
end

return inspection
