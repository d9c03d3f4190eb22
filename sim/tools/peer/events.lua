-- The listener's event loop: connections that do not block, and timers. A process has one such loop.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local events = {}

---@class peer.Link a connection. Each callback may close it.
---@field handle integer
---@field input string
---@field opened_ns integer the link was not opened before this time, even if this process was delayed
---@field on_connected? fun() only for links that we dial
---@field on_received? fun(bytes: string)
---@field on_ended? fun() the node has closed the link, or the dial has failed. The callback must close the link.
---@field probe? peer.Probe the link ends when this probe is withdrawn

---@type table<integer, peer.Link>
events.links = {}
--- Is set when the node refuses a connection. Users may reset it.
events.is_refused = false
---@type fun(link: peer.Link)
events.on_accepted = nil

local timers = {}
local polled_ns = 0 -- when the previous events were collected

--- Sets the only timer of `owner`, or cancels it if there is no span.
---@param owner table
---@param span_ns? integer
---@param fire? fun()
function events.arm(owner, span_ns, fire)
  timers[owner] = span_ns and { due_ns = native.now_ns() + span_ns, fire = fire }
end

local function add_link(handle)
  events.links[handle] = { handle = handle, input = "", opened_ns = polled_ns }
  return events.links[handle]
end

--- Connects to the node. If that fails at once, the link has no event but its timer.
---@return peer.Link
function events.dial() return add_link(native.open_link(native.options.members[1])) end

---@param link peer.Link
---@param is_reset? boolean
function events.close(link, is_reset)
  native.close_link(link.handle, is_reset)
  events.links[link.handle], timers[link] = nil, nil
end

--- Passes the link's first message to `take`, and ignores what follows (wire.md 1.3). Other bytes end the link.
---@param link peer.Link
---@param take fun(message: peer.Message)
---@param nonce? string that of the request, if the message is an answer
function events.read_message(link, take, nonce)
  function link.on_received(bytes)
    link.input = link.input .. bytes
    local frame = client.split_frame(link.input)
    if frame == nil then return end
    link.on_received = nil
    local message = frame and native.decode(frame, nil, nonce, native.wall_unix_s())
    if message then take(message) else link.on_ended() end
  end
end

local function deliver(kind, handle, value)
  if kind == "accepted" then return events.on_accepted(add_link(handle)) end
  local link = events.links[handle]
  local callback = link and link["on_" .. kind]
  if link and kind == "ended" and value then events.is_refused = true end
  if callback then callback(value) end
end

--- Waits for the next events or timers, at most until `until_ns`, and handles them.
---@param until_ns integer
function events.step(until_ns)
  for _, timer in next, timers do until_ns = math.min(until_ns, timer.due_ns) end
  local arrived, arrived_ns = native.poll(math.max(until_ns - native.now_ns(), 0)), native.now_ns()
  for _, event in ipairs(arrived) do deliver(table.unpack(event)) end
  polled_ns = arrived_ns
  local now_ns, due = native.now_ns(), {}
  for owner, timer in next, timers do due[owner] = timer.due_ns <= now_ns and timer or nil end
  for owner, timer in next, due do
    if timers[owner] == timer then
      timers[owner] = nil
      timer.fire()
    end
  end
end

return events
