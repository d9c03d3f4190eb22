-- `fuzz --listen`: feeds hostile answers to the puller of a running node.
--
-- Many cases run concurrently, so a fault is only a suspicion at first: the case may have waited for a worker, or the
-- host may be overloaded. The search then stops, and the case is repeated alone. Correctly served control files
-- accompany each repetition, which counts only if the node fetches all of them promptly.
--
-- A trial results in a fault of probe.FAULTS, in "passed" or in "inconclusive".
--
-- Limits: the fuzzer is the only source of each file and never rewrites one, so it tests neither the choice among peers
-- nor new versions. One case at a time waits for a timeout of the node. The MACs of the node's requests are not judged.
local answer = require("sim.peer.answer")
local cases = require("sim.peer.fuzz.puller_cases")
local client = require("sim.peer.client")
local events = require("sim.peer.events")
local membership = require("sim.peer.membership")
local native = require("sim.peer.native")
local probe = require("sim.peer.probe")
local run = require("sim.peer.fuzz.run")
local steps = require("sim.peer.steps")
local puller = {}

local SECOND = client.SECOND
local RUNNING_MAX = 127 -- concurrent cases, apart from the slow one
local UNASKED_MAX = 8 -- files that may wait in the node's queue
local HISTORY_COUNT = 64 -- cases that are suspected when the node stops fetching
local LAST_COUNT = 8 -- cases that are suspected when it dies
local STRIKE_COUNT = 4 -- control files that fail before the node counts as hanging
local TRY_COUNT = 12 -- control files that fail before the run is inconclusive
local HANG_NS = 60 * SECOND
local BACKLOG_NS = 3 * SECOND -- No case begins while another has waited this long.
local PROMPT_NS = 2 * SECOND -- A longer delay means that the host is overloaded.
local RESTART_NS = 10 * SECOND
local CONTROL = { "file 1000" }

local member ---@type peer.Listener
local running = {} -- the cases of the search, each with its `steps` and its `file`
local begun_counts = { [false] = 0, [true] = 0 } -- of fast and of slow cases
local judged_count = 0 -- cases of the search that were not abandoned
local history = {} -- the steps of the latest cases that the node has fetched, oldest first
local reported = {} -- the set of faults
local health = "passed" -- or why the node cannot be tested further
local crash = {} -- the `exit` and the `output` of the process that died last
local has_doubt = false -- A suspicion has remained inconclusive, or no case has passed.

---- Cases ----

-- Splits steps before each one with this name.
local function split(list, name)
  local parts = {}
  for index, step in ipairs(list) do
    if index == 1 or tostring(step):match("^(%S+) ") == name then parts[#parts + 1] = {} end
    table.insert(parts[#parts], step)
  end
  return parts
end

local function begin_case(list, name)
  return { steps = list, file = member:offer(name or "fuzz", (assert(answer.parse(list)))) }
end

local function end_case(case, is_suspect)
  run.requests = run.requests + case.file.asked_count
  if case.file.asked_count > 0 or is_suspect then table.insert(history, case.steps) end
  if #history > HISTORY_COUNT then table.remove(history, 1) end
  member:withdraw(case.file)
end

-- Returns false if nothing more can be learned from the node.
local function wait(span_ns) return member:wait(span_ns) and not events.is_refused end

local function report(fault, list, is_reproduced)
  local row = probe.FAULTS[fault]
  reported[fault] = true
  run.add_finding({
    kind = row[1], expected = row[2], observed = row[3], rule = row.rule, section = row.section,
    detail = fault:gsub("_", "-"), exit = fault == "died" and crash.exit or nil,
    output = fault == "died" and crash.output or row.rule and native.peer_output(),
  }, list, is_reproduced)
end

-- These faults cannot be caused by load, so they need no second trial.
local function is_certain(result) return result == "died" or result == "wrong_bytes" end

---- Control files ----

local function try_control()
  local file = begin_case(CONTROL, "control").file
  local failure = member:commit()
  while not failure and not file.is_judged and wait(SECOND) do end
  member:withdraw(file)
  if events.is_refused then return "died" end
  if file.is_judged then return file.fault or "passed" end
  return failure == "timeout" and "unresponsive" or "inconclusive"
end

-- Waits until the node fetches a control file. A failure counts against the node only if nothing else was delayed.
local function await_health()
  local due_ns, strike_count = native.now_ns() + HANG_NS, 0
  for _ = 1, TRY_COUNT do
    if member.is_cancelled then break end
    member.lag_ns = 0
    local result = try_control()
    if result == "passed" or is_certain(result) then return result end
    if result ~= "inconclusive" and member.lag_ns < PROMPT_NS then
      strike_count = strike_count + 1
      local is_due = result ~= "unresponsive" or native.now_ns() >= due_ns
      if strike_count >= STRIKE_COUNT and is_due then return result end
    end
    if result == "unresponsive" or result == "inconclusive" then
      wait(HANG_NS // (TRY_COUNT - 2))
    end
  end
  return "inconclusive"
end

-- Returns true if the node works, possibly after something has restarted it. A result of false is final.
local function is_healthy()
  if health ~= "passed" or member.is_cancelled then return false end
  if events.is_refused then
    crash = { exit = native.peer_exit(), output = native.peer_output() }
    native.restart_peer()
  end
  local until_ns = native.now_ns() + RESTART_NS
  while events.is_refused and native.now_ns() < until_ns and member:wait(RESTART_NS // 20) do
    events.is_refused = false
    try_control()
  end
  health = events.is_refused and "died" or await_health()
  return health == "passed"
end

---- Repeating a case alone ----

local function try_once(list)
  local case, is_prompt = begin_case(list), true
  repeat
    local began_ns, was_judged = native.now_ns(), case.file.is_judged
    local has_passed = try_control() == "passed"
    local is_last = was_judged or not has_passed or not wait(SECOND // 10)
    is_prompt = is_prompt and has_passed and native.now_ns() < began_ns + PROMPT_NS
  until is_last
  end_case(case)
  local result = case.file.fault or "passed"
  if events.is_refused then return "died" end
  return case.file.is_judged and (is_prompt or result == "passed" or is_certain(result)) and result
    or "inconclusive"
end

-- Repeats an inconclusive trial, as long as the node works.
local function try_alone(list)
  for _ = 1, 3 do
    if not is_healthy() then break end
    local result = try_once(list)
    if result ~= "inconclusive" then return result end
  end
  return "inconclusive"
end

-- Returns the fault that the case causes in two trials out of at most four. It passes after `pass_count` clean trials.
local function confirm(list, pass_count)
  local former
  for _ = 1, 4 do
    local result = try_alone(list)
    if result == "passed" then
      pass_count = pass_count - 1
      if pass_count <= 0 and not former then return result end
    elseif result == "inconclusive" or is_certain(result) or result == former then
      return result
    else
      former = result
    end
  end
  return "inconclusive"
end

-- Removes whole answers before single steps, since each trial that fails may wait for a timeout. Wrong bytes are the
-- worst fault, so they replace any other. Returns the fault and the steps.
local function reduce(fault, list)
  local function still_fails(shorter)
    local result = try_alone(shorter)
    if result == "wrong_bytes" then fault = result end
    return result == fault
  end
  local answers = run.reduce(split(list, "answer"),
    function(parts) return still_fails(steps.join(parts)) end)
  list = run.reduce(steps.join(answers), still_fails)
  return fault, list
end

local function latest_cases(count)
  return table.move(history, math.max(#history - count, 0) + 1, #history, 1, {})
end

-- Looks for the cause of a suspected fault among the latest `count` cases.
local function investigate(fault, count)
  local suspects, result = latest_cases(count), "passed"
  for index = #suspects, 1, -1 do
    result = confirm(suspects[index], 2)
    if result == "inconclusive" then break end
    if result ~= "passed" then
      local worst, list = reduce(result, suspects[index])
      return report(worst, list, true)
    end
  end
  if is_certain(fault) then
    report(fault, steps.join(suspects), false)
  elseif result == "passed" then
    run.unconfirmed = run.unconfirmed + count
  elseif health == "passed" and not member.is_cancelled then
    has_doubt = true
  end
end

---- The search ----

-- Ends all cases. The one that was active last becomes the newest of the history.
local function abandon_cases()
  table.sort(running, function(left, right) return left.file.active_ns < right.file.active_ns end)
  for _, case in ipairs(running) do end_case(case) end
  running = {}
end

-- Ends the cases that are judged. After a fault, ends all others too, and investigates.
local function collect_cases()
  local index = 1
  while running[index] do
    local case = running[index]
    if case.file.is_judged then
      table.remove(running, index)
      run.cases, judged_count = run.cases + (case.is_slow and 1 or 0), judged_count + 1
      local is_suspect = case.file.fault and not reported[case.file.fault]
      if is_suspect then abandon_cases() end
      end_case(case, is_suspect)
      if is_suspect then investigate(case.file.fault, 1) end
    else
      index = index + 1
    end
  end
end

-- Begins as many cases as the node's workers keep up with. Returns false when the search is over. It does not wait for
-- the last slow case, which is therefore counted only when it ends.
local function begin_cases()
  local busy_count, unasked_count, has_slow, has_backlog = 0, 0, false, false
  for _, case in ipairs(running) do
    has_slow = has_slow or case.is_slow
    if not case.is_slow then
      busy_count = busy_count + 1
      unasked_count = unasked_count + (case.file.asked_count == 0 and 1 or 0)
      has_backlog = has_backlog or native.now_ns() > case.file.active_ns + BACKLOG_NS
    end
  end
  while run.continues() and not has_backlog and unasked_count < UNASKED_MAX
    and (busy_count < RUNNING_MAX or not has_slow) do
    local is_slow = not has_slow
    local case = begin_case(cases.draw(begun_counts[is_slow], is_slow))
    case.is_slow, has_slow, running[#running + 1] = is_slow, true, case
    begun_counts[is_slow], unasked_count = begun_counts[is_slow] + 1, unasked_count + 1
    if not is_slow then run.cases, busy_count = run.cases + 1, busy_count + 1 end
  end
  return busy_count > 0
end

local function search()
  while health == "passed" and not member.is_cancelled and begin_cases() do
    if not member:commit() and wait(SECOND // 50) then
      collect_cases()
    else
      abandon_cases()
      local result = await_health()
      if result == "died" then investigate(result, LAST_COUNT) else health = result end
    end
  end
  abandon_cases()
  if judged_count < run.cases and #run.findings == 0 then
    table.insert(run.notes,
      ("%d of the cases were abandoned before their verdict."):format(run.cases - judged_count))
  end
  has_doubt = has_doubt or judged_count <= run.unconfirmed
end

local function replay(list)
  for _, case in ipairs(split(list, "file")) do
    local result = confirm(case, 1)
    run.cases, has_doubt = run.cases + 1, has_doubt or result == "inconclusive"
    if probe.FAULTS[result] then report(result, case, true) end
    if #run.findings > 0 then return end
  end
end

---- The run ----

-- Returns why the node cannot be tested, or nil.
local function check_node(join_failure)
  local result = join_failure and "unresponsive" or try_control()
  if result == "not_asked" then
    return "the node does not fetch a registered file; it must have replication enabled, and be "
      .. "able to connect to the address of --listen"
  elseif result == "unresponsive" or result == "inconclusive" then
    return ("the node does not accept %s: %s"):format(
      join_failure and "the join" or "a registration",
      member.note ~= "" and member.note or "no valid answer")
  end
end

-- Reports a node that no longer works. Unless it mishandles the control file itself, the latest cases are suspected.
local function conclude()
  if #run.findings == 0 or events.is_refused then
    is_healthy() -- A node that restarts can still delete the files.
  end
  if probe.FAULTS[health] and not reported[health] then
    local count = ({ died = LAST_COUNT, hang = HISTORY_COUNT })[probe.FAULTS[health][1]] or 0
    report(health, steps.join({ steps.join(latest_cases(count)), CONTROL }), count == 0)
  end
  if member.is_cancelled then return "interrupted" end
  if health == "inconclusive" and member.note ~= "" then
    return run.stop("incomplete", "the node no longer accepts registrations: " .. member.note)
  elseif health == "inconclusive" or has_doubt and #run.findings == 0 then
    return run.stop("incomplete", "the node could not be judged; the host may be overloaded")
  elseif health ~= "passed" and #run.findings == 0 then
    return run.stop("incomplete", "the node cannot be tested further: " .. probe.FAULTS[health][3])
  end
  return "ok"
end

local function fuzz(listener, join_failure)
  member, listener.excuses_weaknesses = listener, true
  local problem = check_node(join_failure)
  if member.is_cancelled then return "interrupted" end
  if problem then return run.stop("invalid", problem) end
  if native.options.replay then replay(native.options.replay) else search() end
  return conclude()
end

---@return { status: peer.Status, report: table }
function puller.run()
  local count = 0
  for _, case in ipairs(split(native.options.replay or {}, "file")) do
    local _, index, problem = answer.parse(case)
    if problem then
      return run.result(
        run.stop("invalid", ("--replay: step %d: %s"):format(count + index, problem)))
    end
    count = count + #case
  end
  return run.result(membership.run(fuzz))
end

return puller
