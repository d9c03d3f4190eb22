-- Opens the connections of a case and sends their bytes. Concurrent connections are coroutines that take turns, so the
-- code that checks the answers is the same as for a blocking connection.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local links = {}

local IDLE_NS = client.SECOND // 1000

local quiet_until_ns = 0

---@class fuzz.Link: peer.Client
---@field case fuzz.Exchange
---@field is_concurrent boolean
---@field dialed_ns integer
---@field is_waiting? boolean its frame is incomplete, so it stays open as long as the concurrent ones

-- Replaces Client:receive. It yields before each read, so that bodies are read alternately. After a round
-- without progress, the first reader blocks for a moment.
local function receive_in_turn(link, until_ns)
  local bytes, failure = link.input, nil ---@type string?, string?
  link.input = ""
  while bytes == "" or failure == "silent" do
    coroutine.yield()
    local is_late = native.now_ns() >= until_ns
    bytes, failure = native.receive(link.member, link.connection, link.case.idle_ns)
    link.case.idle_ns = 0
    link.case.has_progress = link.case.has_progress or failure ~= "silent"
    if is_late then break end
  end
  return bytes, failure
end

--- Pauses this connection only.
---@param link fuzz.Link
---@param span_ns integer
function links.pause(link, span_ns)
  if link.is_concurrent then
    local until_ns = native.now_ns() + span_ns
    repeat coroutine.yield() until native.now_ns() >= until_ns
  else
    native.pause(span_ns)
  end
end

--- Holds back other cases while a time limit ends, since their traffic could make the node enforce it.
---@param span_ns integer
function links.keep_quiet(span_ns) quiet_until_ns = native.now_ns() + span_ns end

---@return boolean
function links.is_quiet() return native.now_ns() < quiet_until_ns end

--- Opens a connection and sends its bytes. Returns nil, the failure and its reason if the dial fails.
---@param case fuzz.Exchange
---@param connection peer.Connection
---@param is_concurrent boolean
---@return fuzz.Link?
---@return string?
---@return string?
function links.open(case, connection, is_concurrent)
  local link = client.new() --[[@as fuzz.Link]]
  link.case, link.is_concurrent = case, is_concurrent
  if is_concurrent then link.receive = receive_in_turn end
  if connection.wait_ns then links.pause(link, connection.wait_ns) end
  while case.is_slow and links.is_quiet() do coroutine.yield() end
  link.dialed_ns = native.now_ns()
  local handle, failure, reason = native.dial(link.member, connection.stall_ns ~= nil)
  if not handle then return nil, failure, reason end
  link.connection = handle
  table.insert(case.links, link)
  local bytes, sent = connection.bytes, 0
  local function send_until(offset)
    if offset > sent then native.send(link.member, handle, bytes:sub(sent + 1, offset)) end
    sent = math.max(sent, offset)
  end
  for _, pause in ipairs(connection.pauses) do
    send_until(math.min(pause.offset, #bytes))
    links.pause(link, pause.span_ns)
  end
  -- Requests with the same nonce become complete at the same moment.
  if is_concurrent and (case.racing_counts[(connection.signing or {}).nonce] or 0) > 1 then
    send_until(#bytes - 1)
    -- Those with pauses get here at different times.
    case.release_ns = case.release_ns or native.now_ns() + #connection.pauses * 2 * IDLE_NS
    repeat coroutine.yield() until native.now_ns() >= case.release_ns
  end
  send_until(#bytes)
  return link
end

--- Runs the tasks in turn until all have ended, or the case has gone wrong. A slow case yields after each round.
---@param case fuzz.Exchange
---@param tasks function[]
function links.run(case, tasks)
  local threads = {}
  for index, task in ipairs(tasks) do threads[index] = coroutine.create(task) end
  repeat
    local is_running = false
    case.has_progress = false
    for _, task in ipairs(threads) do
      if coroutine.status(task) ~= "dead" and not case.rule then assert(coroutine.resume(task)) end
      is_running = is_running or coroutine.status(task) ~= "dead"
    end
    if case.is_slow then
      coroutine.yield()
    elseif is_running then
      if case.idle_ns > 0 then native.pause(IDLE_NS // 5) end -- No connection is reading.
      case.idle_ns = case.has_progress and 0 or IDLE_NS
    end
  until not is_running or case.rule or native.is_interrupted()
end

---@param case fuzz.Exchange
function links.close(case)
  for _, link in ipairs(case.links) do link:close() end
  case.links = {}
end

return links
