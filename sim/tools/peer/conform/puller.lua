-- `conform --listen` and `conform --client`: runs the cases of the catalogue concurrently. An item gets the worst fault
-- of its cases.
local ITEMS = require("sim.tools.peer.catalogue")
local answer = require("sim.tools.peer.answer")
local client = require("sim.tools.peer.client")
local faults = require("sim.tools.peer.faults")
local launcher = require("sim.tools.peer.launcher")
local membership = require("sim.tools.peer.membership")
local native = require("sim.tools.peer.native")
local suite = require("sim.tools.peer.conform.suite")
local puller = {}

local JOIN, COMMAND = 1, 2 -- the numbers of these items with --listen

-- A known weakness shows as one of these faults.
local WEAK_FAULTS = { offset_kept = true, no_hang_up = true, not_asked_again = true, stuck = true,
  not_served = true, no_binding = true }
local confirmed = {} -- the set of the faults that a case has shown alone

-- `found` has the `fault` if there is one, and its `case`.
local function record_fault(record, number, found, took_ns)
  local fault = faults.BY_NAME[found.fault]
  if not fault then return record(number, "held", nil, took_ns) end
  local is_weak = WEAK_FAULTS[found.fault] and native.traits[(ITEMS[number].weak or {})[1]]
  local lines = { fault.observed }
  if fault.rule then
    lines[2] = "steps: " .. table.concat(found.case.steps, "; ")
    lines[3] = found.exit and "the process " .. found.exit
    lines[#lines + 1] = found.output and "last output: " .. found.output:match("[^\n]*$")
  end
  record(number, is_weak and "weak" or fault.rule and "failed" or "differs",
    table.concat(lines, "\n"), took_ns, fault.rule, found.fault)
end

-- Returns true if the fault of a command may result from the load of the other cases.
local function is_doubtful(file)
  return native.options.is_client and (faults.BY_NAME[file.fault] or {}).rule ~= nil
    and not (file.is_prompt or faults.is_certain(file.fault) or confirmed[file.fault])
end

-- Once all files are judged, replaces the first doubtful one with a repetition, which therefore runs alone.
local function repeat_doubtful(member, running)
  for _, file in ipairs(member.probes) do
    if not file.is_judged then return end
  end
  for number, files in pairs(running) do
    for index, file in ipairs(files) do
      if is_doubtful(file) then
        local again = member:offer(ITEMS[number][1], file.case)
        member:commit()
        while not again.is_judged and member:wait(client.SECOND) do end
        if again.fault then confirmed[again.fault] = true end
        files[index] = again
        return
      end
    end
  end
end

-- Returns false if one of the item's files has no final verdict yet.
local function record_files(record, number, files, took_ns)
  local worst, has_resumed = files[1], false
  for _, file in ipairs(files) do
    if not file.is_judged or is_doubtful(file) then return false end
    if faults.order(file.fault) < faults.order(worst.fault) then worst = file end
    has_resumed = has_resumed or file.has_resumed
  end
  if ITEMS[number].needs_resume and not has_resumed and not worst.fault then
    record(number, "skipped", "the client fetches the whole file again, which is allowed", took_ns)
  else
    record_fault(record, number, worst, took_ns)
  end
  return true
end

-- Records the result of the join or a command, which all later items depend on. Returns true if they can run.
local function record_request(member, record, number, name, failure)
  if member.is_cancelled then return false end
  if native.options.is_client then return true end
  record(number, failure and "failed" or "held", failure and (failure == "refused"
    and ("the node refuses %s: %s"):format(name, member.note) or name .. " gets no valid answer"))
  return not failure
end

-- Runs the items with test files that wait for a timeout, or the others. Returns false if the run cannot go on.
local function run_files(member, record, needs_time)
  local began_ns, running = native.now_ns(), {}
  for number, item in ipairs(ITEMS) do
    for _, list in ipairs(item.needs_time == needs_time and item.cases or {}) do
      running[number] = running[number] or {}
      table.insert(running[number], member:offer(item[1], (assert(answer.parse(list)))))
    end
  end
  local failure = member:commit()
  local may_continue = record_request(member, record, COMMAND, "a registration", failure)
  if failure and needs_time then -- COMMAND keeps the verdict of the first registration.
    for number in next, running do
      record_request(member, record, number, "a registration", failure)
    end
  end
  while may_continue and next(running) do
    may_continue = member:wait(client.SECOND)
    if native.options.is_client then repeat_doubtful(member, running) end
    for number, files in next, running do
      if record_files(record, number, files, native.now_ns() - began_ns) then
        running[number] = nil
      end
    end
  end
  return may_continue
end

local function judge_requests(member, record)
  for number, item in ipairs(ITEMS) do
    for _, fault in ipairs(item.problems or {}) do
      local case = member.problems[fault]
      if case then record_fault(record, number, { fault = fault, case = case }) end
    end
    if item.problems and not next(member.nonces) then
      record(number, "skipped", "the client sent no fetch")
    elseif item.problems then
      record(number, "held")
    end
  end
end

---@return table[]
function puller.list() return suite.list(ITEMS) end

---@return peer.Result
function puller.run()
  local report, record = suite.begin(ITEMS)
  local reason ---@type string?
  local status = (native.options.is_client and launcher or membership).run(function(member, failure)
    member.has_queue = true
    local is_complete = record_request(member, record, JOIN, "the join", failure)
      and run_files(member, record)
    if is_complete then
      judge_requests(member, record)
      is_complete = native.options.is_quick or run_files(member, record, true)
    end
    if not is_complete then
      reason = member.is_cancelled and "interrupted" or "the node has nothing to fetch"
    end
    for number in ipairs(ITEMS) do record(number, "skipped", reason or suite.QUICK) end
    if is_complete and not member.has_published then reason = "the client has fetched no file" end
    return "ok"
  end)
  return suite.result(report, status, reason)
end

return puller
