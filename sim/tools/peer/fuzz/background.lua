-- Runs the slow cases, which wait for seconds, between the other cases. Those show that the node is responsive
-- meanwhile, and fill its memory of nonces.
local exchange = require("sim.tools.peer.fuzz.exchange")
local links = require("sim.tools.peer.fuzz.links")
local native = require("sim.tools.peer.native")
local run = require("sim.tools.peer.fuzz.run")
local background = {}

local POLL_NS = 20000000

local running, failed, due_ns = {}, {}, 0

---@param list string[] the steps
---@param case fuzz.Exchange
---@param connections peer.Connections
function background.start(list, case, connections)
  local task = coroutine.create(function() exchange.run(case, connections) end)
  running[#running + 1] = { steps = list, case = case, task = task }
end

local function resume_all()
  due_ns = native.now_ns() + POLL_NS
  for index = #running, 1, -1 do
    local slow = running[index]
    assert(coroutine.resume(slow.task))
    if slow.case.has_progress then due_ns = 0 end
    if coroutine.status(slow.task) == "dead" then
      local case = table.remove(running, index).case
      run.requests = run.requests + case.request_count
      if case.replay and not case.rule then run.end_replay(case.replay) end
      if case.rule and case.rule ~= "blocked" then table.insert(failed, slow) end
    end
  end
end

--- Lets each case continue. Silence means nothing here, because the node's answer is not awaited.
function background.poll()
  if #running == 0 or native.now_ns() < due_ns then return end
  resume_all()
  while #running > 0 and links.is_quiet() and not native.is_interrupted() do
    native.pause(POLL_NS)
    resume_all()
  end
end

--- Removes a case that has ended in a violation, and returns it.
---@return { steps: string[], case: fuzz.Exchange }?
function background.take() return table.remove(failed) end

---@return integer
function background.count() return #running + #failed end

--- Closes the connections of all slow cases, without a verdict.
function background.cancel()
  for _, slow in ipairs(running) do links.close(slow.case) end
  running, failed = {}, {}
end

return background
