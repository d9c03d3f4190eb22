-- `fuzz --listen` and `fuzz --client`: feeds hostile answers to the puller of a running node, or to a client alone.
--
-- Many cases run concurrently, so a fault is only a suspicion at first: the case may have waited for a worker, or the
-- host may be overloaded. The search then stops, and the case is repeated alone. Correctly served control files
-- accompany each repetition, which counts only if the client fetches all of them promptly.
--
-- The search opens with the catalogue. A lesser fault does not end the opening, since it may be the mild effect of a
-- worse mistake. Nor does --budget, since a pass would then depend on the speed of the host.
--
-- A trial results in a fault of faults.lua, in "passed" or in "inconclusive".
--
-- Limits: the fuzzer is the only source of each file and never rewrites one, so it tests neither the choice among peers
-- nor new versions. One case at a time waits for a timeout of the node.
local answer = require("sim.tools.peer.answer")
local cases = require("sim.tools.peer.fuzz.puller_cases")
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local faults = require("sim.tools.peer.faults")
local launcher = require("sim.tools.peer.launcher")
local membership = require("sim.tools.peer.membership")
local native = require("sim.tools.peer.native")
local run = require("sim.tools.peer.fuzz.run")
local steps = require("sim.tools.peer.steps")
local puller = {}

local options = native.options
local SECOND = client.SECOND
local RUNNING_MAX = options.is_client and 24 or 127 -- concurrent cases, apart from the slow one
local UNASKED_MAX = options.is_client and 3 or 8 -- files that may wait in the node's queue
local HISTORY_COUNT = 64 -- cases that are suspected when the node stops fetching
local LAST_COUNT = 8 -- cases that are suspected when it dies
local STRIKE_COUNT = options.is_client and 1 or 4 -- control files that fail before the node counts as hanging
local TRY_COUNT = 12 -- control files that fail before the run is inconclusive
local HANG_NS = 60 * SECOND
local BACKLOG_NS = 3 * SECOND -- No case begins while another has waited this long.
local PROMPT_NS = 2 * SECOND -- A longer delay means that the host is overloaded.
local RESTART_NS = 10 * SECOND
local SUSPECTS_MAX = 3 -- No further random case is kept for a fault that has this many.
local REDUCTION_NS = 10 * SECOND -- No shorter case is tried this long after a confirmation began.
local CONTROL = { "file 1000" }

local member ---@type peer.Origin
local opening = cases.opening() -- those of its cases that have yet to begin
local counted = {} -- the set of those that have begun before, and were abandoned
local proven = {} -- the set of the faults that one of them showed without any delay
local suspects = {} -- for each suspected fault, the steps of its cases
local running = {} -- the cases of the search, each with its `steps` and its `file`
local begun_counts = { [false] = 0, [true] = 0 } -- of fast and of slow cases
local judged_count = 0 -- cases of the search that were not abandoned
local history = {} -- the steps of the latest cases that the node has fetched, oldest first
local reported = {} -- the set of faults
local repeated = {} -- the set of the faults whose cases were tried again
local health = "passed" -- or why the node cannot be tested further
local evidence = {} -- for each fault, the `exit` and the `output` of the process that last showed it
local tried_file = { path = "\0" } -- that of the latest case that ran alone
local prompt_ns = PROMPT_NS -- for a control, including the usual start of a client alone
local has_timed = options.is_client -- A case with a slow body has ended, or the opening has one.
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

-- Returns the node's output since a file was offered, without the lines about other test files.
local function output_about(file)
  local output = native.peer_output(file.output_start)
  return output and (output:gsub("[^\n]+\n?", function(line)
    return line:find(member.folder, 1, true) and not line:find(file.path, 1, true) and "" or line
  end))
end

local function keep_evidence_of_death()
  evidence.died = { exit = native.peer_exit(), output = output_about(tried_file) }
end

local function end_case(case)
  if case.file.fault then
    evidence[case.file.fault] = case.file
    if not options.is_client then case.file.output = output_about(case.file) end
  end
  run.requests = run.requests + case.file.asked_count
  if case.file.asked_count > 0 then table.insert(history, case.steps) end
  if #history > HISTORY_COUNT then table.remove(history, 1) end
  member:withdraw(case.file)
end

-- Returns false if nothing more can be learned from the node.
local function wait(span_ns)
  return member:wait(span_ns) and not events.is_refused and not run.is_overdue()
end

local function report(fault, list, is_reproduced)
  local row, process = faults.BY_NAME[fault], evidence[fault] or {}
  reported[fault] = true
  run.add_finding({
    kind = row.kind, expected = row.expected, observed = row.observed, rule = row.rule,
    section = row.section, detail = fault:gsub("_", "-"), exit = process.exit,
    output = row.rule and (process.output or output_about(tried_file)),
    former_id = (faults.FORMER[fault] or {}).id, is_repeated = repeated[fault],
  }, list, is_reproduced)
end

-- The faults of requests do not depend on load. A second MAC is optional, so only `conform` mentions its absence.
local function report_requests()
  for fault, case in pairs(member.problems) do
    local is_due = options.is_replay or not reported[fault]
    if faults.BY_NAME[fault].rule and is_due then report(fault, case.steps, true) end
  end
end

local is_certain = faults.is_certain

local function is_worst(fault) return faults.order(fault) <= faults.order("wrong_bytes") end

---- Control files ----

local function try_control()
  local file = begin_case(CONTROL, "control").file
  local failure = member:commit()
  while not failure and not file.is_judged and wait(SECOND) do end
  member:withdraw(file)
  if file.fault then evidence[file.fault] = file end
  if events.is_refused then return "died" end
  if file.is_judged then return file.fault or "passed" end
  return failure == "timeout" and "unresponsive" or "inconclusive"
end

-- Waits until the node fetches a control file. A failure counts against the node only if nothing else was delayed.
local function await_health()
  local due_ns, strike_count = native.now_ns() + HANG_NS, 0
  for _ = 1, TRY_COUNT do
    if member.is_cancelled or run.is_overdue() then break end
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
  if health ~= "passed" or member.is_cancelled or run.is_overdue() then return false end
  if options.is_client then return true end -- Each case has a new process.
  if events.is_refused then
    keep_evidence_of_death()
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

-- Has the files fetched one after the other, without a control between them, which could reset the node's state.
local function try_sequence(parts)
  member.lag_ns = 0
  for index, part in ipairs(parts) do
    local case = begin_case(part)
    local file, failure = case.file, member:commit()
    tried_file = file
    while not failure and not file.is_judged and wait(SECOND) do end
    end_case(case)
    if events.is_refused then
      keep_evidence_of_death()
      return "died"
    end
    local is_delayed = file.fault and not is_certain(file.fault) and member.lag_ns >= PROMPT_NS
    if is_delayed or not file.is_judged then return "inconclusive" end
    if file.fault then return file.fault, index end
  end
  return "passed"
end

local function try_once(list)
  local parts = split(list, "file")
  if #parts > 1 then return (try_sequence(parts)) end
  local case, is_prompt = begin_case(list), true
  tried_file = case.file
  repeat
    local began_ns, was_judged = native.now_ns(), case.file.is_judged
    local has_passed = try_control() == "passed"
    is_prompt = is_prompt and has_passed and native.now_ns() < began_ns + prompt_ns
    -- A node may fail a moment after the case, so it gets one more control. For a command, each costs a start.
    local is_last = was_judged or not has_passed or options.is_client and case.file.is_judged
      or not wait(options.is_client and PROMPT_NS or SECOND // 10)
      or options.is_client and case.file.is_judged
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
-- `seen` is the fault that the search saw, which counts as a trial.
local function confirm(list, pass_count, seen)
  local former
  for _ = 1, 4 do
    local result = try_alone(list)
    if result == "passed" then
      pass_count = pass_count - 1
      if pass_count <= 0 and not former then return result end
    elseif result == "inconclusive" or is_certain(result) or result == former or result == seen then
      return result
    else
      former = result
    end
  end
  return "inconclusive"
end

-- Removes whole answers before single steps, since each trial that fails may wait for a timeout. Wrong results
-- replace any other fault. Returns the fault and the steps.
local function reduce(fault, list, until_ns)
  if #split(list, "file") > 1 then return fault, list end -- The node may keep the state of a removed file.
  local function still_fails(shorter)
    if native.now_ns() > until_ns or run.is_overdue(0) then return false end
    local result = try_alone(shorter)
    if is_certain(result) and is_worst(result) and not is_worst(fault) then fault = result end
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

-- Looks for the cause of a suspected fault among these cases, from the last.
local function investigate(fault, lists)
  local result = "passed"
  for index = #lists, 1, -1 do
    local until_ns = native.now_ns() + REDUCTION_NS
    result = confirm(lists[index], 2, fault)
    if result == "inconclusive" then break end
    repeated[fault] = true
    if result ~= "passed" and not reported[result] then
      local worst, list = reduce(result, lists[index], until_ns)
      report(worst, list, true)
    end
    if result ~= "passed" and faults.order(result) <= faults.order(fault) then return end
  end
  if is_certain(fault) or proven[fault] then
    report(fault, steps.join(lists), false)
  elseif result ~= "inconclusive" then
    if run.unconfirmed == 0 then
      table.insert(run.notes, ("The first unconfirmed suspicion: %s (%s)")
        :format(faults.BY_NAME[fault].observed, table.concat(lists[#lists], "; ")))
    end
    run.unconfirmed = run.unconfirmed + #lists
  elseif health == "passed" and not member.is_cancelled then
    has_doubt = true
  end
end

---- The search ----

-- Ends all cases. The one that was active last becomes the newest of the history. Those of the opening will run again.
local function abandon_cases()
  table.sort(running, function(left, right) return left.file.active_ns < right.file.active_ns end)
  for _, case in ipairs(running) do
    end_case(case)
    if case.is_opening then
      table.insert(opening, 1, case.steps)
      counted[case.steps] = true
    end
  end
  running = {}
end

local function suspect(fault, case)
  if not faults.BY_NAME[fault].rule and not options.is_strict then
    return report(fault, case.steps, false)
  end
  suspects[fault] = suspects[fault] or {}
  proven[fault] = proven[fault] or case.is_opening and case.file.is_prompt
  if case.is_opening or #suspects[fault] < SUSPECTS_MAX then
    table.insert(suspects[fault], 1, case.steps)
  end
end

-- Ends the cases that are judged. Those in progress are ended too if `is_final`, and their faults so far count.
local function collect_cases(is_final)
  local remaining = {}
  for _, case in ipairs(running) do
    local fault = case.file.fault
    if case.file.is_judged or is_final and fault then
      run.cases, judged_count = run.cases + (case.is_slow and 1 or 0), judged_count + 1
      run.random_cases = run.random_cases + (case.is_opening and 0 or 1)
      has_timed = has_timed or case.is_slow and begun_counts[true] > cases.SLOW_ACK_COUNT
      end_case(case)
      if fault and not reported[fault] then suspect(fault, case) end
    else
      remaining[#remaining + 1] = case
    end
  end
  running = remaining
end

local function worst_suspicion()
  local worst
  for fault in pairs(suspects) do
    if faults.order(fault) < faults.order(worst) then worst = fault end
  end
  return worst
end

local function is_opening()
  for _, case in ipairs(running) do
    if case.is_opening then return true end
  end
  return #opening > 0
end

-- Stops all cases, and investigates the suspicions from the worst, until a finding ends the run.
local function investigate_suspects()
  collect_cases(true)
  abandon_cases()
  for fault in worst_suspicion do
    if not reported[fault] and (#run.findings == 0 or options.keeps_going) then
      investigate(fault, suspects[fault])
    end
    suspects[fault] = nil
  end
end

local function may_begin_case()
  local has_time = run.continues()
  if not opening[1] then return has_time and not next(suspects) end
  return (#run.findings == 0 or options.keeps_going)
    and (counted[opening[1]] or run.cases < options.cases_max)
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
      has_backlog = has_backlog
        or options.listen ~= nil and native.now_ns() > case.file.active_ns + BACKLOG_NS
    end
  end
  while may_begin_case() and not has_backlog and unasked_count < UNASKED_MAX
    and (busy_count < RUNNING_MAX or not has_slow) do
    local is_slow = not has_slow
    local fixed = not is_slow and table.remove(opening, 1)
    local case = begin_case(fixed or cases.draw(begun_counts[is_slow], is_slow))
    case.is_slow, has_slow, running[#running + 1] = is_slow, true, case
    case.is_opening, unasked_count = fixed and true, unasked_count + 1
    begun_counts[is_slow] = begun_counts[is_slow] + (fixed and 0 or 1)
    if not is_slow then busy_count = busy_count + 1 end
    if not (is_slow or counted[case.steps]) then run.cases = run.cases + 1 end
  end
  return busy_count > 0
end

local function note_omissions()
  local notes = run.notes
  if judged_count < run.cases then
    notes[#notes + 1] =
      ("%d of the cases were abandoned before their verdict."):format(run.cases - judged_count)
  end
  if opening[1] then
    run.omit("fixed_cases", ("%d of the %d fixed cases did not run.")
      :format(#opening, #cases.opening()))
  end
  if not has_timed then
    run.omit("time_limits", "Not all time limits of the node were tested: they need --budget 120.")
  end
end

-- Runs before the other cases, so that its steps alone explain a fault. One that needs no earlier pull is left to the
-- opening, which ranks and reduces it.
local function test_sequence()
  local parts, began_ns = split(cases.SEQUENCE, "file"), native.now_ns()
  local result, index = try_sequence(parts)
  run.extra_ns = native.now_ns() - began_ns
  if index == 1 then return table.insert(opening, parts[1]) end
  if result == "inconclusive" then result = try_alone(cases.SEQUENCE) end
  has_doubt = has_doubt or result == "inconclusive"
  if not faults.BY_NAME[result] then return end
  run.cases = run.cases + 1
  if is_certain(result) then return report(result, cases.SEQUENCE, true) end
  investigate(result, { cases.SEQUENCE })
end

local function search()
  run.begin_search()
  if options.listen and #run.findings == 0 then test_sequence() end
  while health == "passed" and not member.is_cancelled and not run.is_overdue() and begin_cases() do
    if not member:commit() and wait(SECOND // 50) then
      collect_cases()
      local fault, may_stop = worst_suspicion(), not is_opening()
      if fault and (may_stop or is_worst(fault) or run.is_overdue(0)) then
        investigate_suspects()
      end
      if may_stop then report_requests() end
    else
      for _, case in ipairs(running) do
        if events.is_refused then case.is_opening = nil end -- It might kill the node again.
      end
      abandon_cases()
      local result = await_health()
      if result == "died" then
        investigate(result, latest_cases(LAST_COUNT))
      else
        health = result
      end
    end
  end
  investigate_suspects()
  report_requests()
  if #run.findings == 0 then note_omissions() end
  has_doubt = has_doubt or judged_count <= run.unconfirmed
end

-- Tries each case of the replays twice, concurrently. Returns the first fault of each case, or "passed".
local function try_replays_concurrently()
  local lists, trials, results = {}, {}, {}
  for _, finding in ipairs(run.replays) do lists = steps.join({ lists, finding.cases }) end
  for index = 1, 2 * #lists + RUNNING_MAX do
    if index <= 2 * #lists then trials[index] = begin_case(lists[(index + 1) // 2]) end
    member:commit()
    local oldest = trials[index - RUNNING_MAX]
    if oldest then
      while not oldest.file.is_judged and wait(SECOND) do end
      end_case(oldest)
      if (results[oldest.steps] or "passed") == "passed" then
        results[oldest.steps] = oldest.file.fault or "passed"
      end
    end
  end
  return results
end

-- The steps of a finding that was not reproduced are a list of suspected cases. A case without a certain result is
-- repeated alone.
local function replay(finding, results)
  local is_judged, is_sequence = true, finding.reproduced and not options.is_client
  run.replayed = finding
  for _, case in ipairs(is_sequence and { finding.steps } or finding.cases) do
    local seen = results[case]
    local result = (seen == "passed" or is_certain(seen)) and seen or confirm(case, 2, seen)
    if result == "passed" and faults.BY_NAME[seen] then run.unconfirmed = run.unconfirmed + 1 end
    run.cases, is_judged = run.cases + 1, is_judged and result ~= "inconclusive"
    judged_count, has_doubt = judged_count + 1, has_doubt or not is_judged
    if faults.BY_NAME[result] then report(result, case, true) end
    if finding.verdict == "fail" then return end
  end
  if is_judged then run.end_replay(finding) end
  -- A finding of another rule is fixed even if the requests are wrong.
  local rule = finding.rule
  if not rule or rule == "invalid-request" then report_requests() end
end

---- The run ----

-- Returns why the node cannot be tested, or nil.
local function check_node(join_failure)
  local began_ns = native.now_ns()
  local result = join_failure and "unresponsive" or try_control()
  if options.is_client then
    prompt_ns = PROMPT_NS + 2 * (native.now_ns() - began_ns)
    health = (result == "passed" or is_certain(result)) and result or await_health()
  elseif result == "not_asked" then
    return "the node does not fetch a registered file; it must have replication enabled, and be "
      .. "able to connect to the address of --listen"
  elseif result == "unresponsive" or result == "inconclusive" then
    return ("the node does not accept %s: %s"):format(
      join_failure and "the join" or "a registration",
      member.note ~= "" and member.note or "no valid answer")
  end
end

-- Reports a node that no longer works. The latest cases are suspected, unless a new process mishandles the control.
local function conclude()
  if #run.findings == 0 or events.is_refused then
    is_healthy() -- A node that restarts can still delete the files.
  end
  if faults.BY_NAME[health] and not reported[health] then
    local count = ({ died = LAST_COUNT, hang = HISTORY_COUNT })[faults.BY_NAME[health].kind]
      or options.listen and math.min(#history, LAST_COUNT) or 0
    report(health, steps.join({ steps.join(latest_cases(count)), CONTROL }), count == 0)
  end
  if member.is_cancelled then return "interrupted" end
  if run.is_overdue() and #run.findings == 0 then
    return run.stop("incomplete", "the time ended before all cases were judged; raise --budget")
  elseif health == "inconclusive" and member.note ~= "" then
    return run.stop("incomplete", "the node no longer accepts registrations: " .. member.note)
  elseif health == "inconclusive" or has_doubt and #run.findings == 0 then
    return run.stop("incomplete", "the client could not be judged; the host may be overloaded")
  elseif health ~= "passed" and #run.findings == 0 then
    return run.stop("incomplete",
      "the client cannot be tested further: " .. faults.BY_NAME[health].observed)
  elseif options.is_client and not options.is_replay and opening[1] and #run.findings == 0 then
    return run.stop("incomplete", "a client passes only after all fixed cases; raise --cases")
  end
  return "ok"
end

local function fuzz(origin, join_failure)
  member, origin.excuses_weaknesses = origin, true
  local problem = check_node(join_failure)
  if member.is_cancelled then return "interrupted" end
  if problem then return run.stop("invalid", problem) end
  local results = options.is_client and try_replays_concurrently() or {} -- A node has few workers.
  for _, finding in ipairs(run.replays) do
    if #run.findings == 0 or options.keeps_going then replay(finding, results) end
  end
  if not options.is_replay then search() end
  return conclude()
end

---@return peer.Result
function puller.run()
  for _, finding in ipairs(run.replays) do
    local count = 0
    finding.cases = split(finding.steps, "file")
    for _, case in ipairs(finding.cases) do
      local _, index, problem = answer.parse(case)
      if problem then
        return run.result(run.refuse_steps(finding, ("step %d: %s"):format(count + index, problem)))
      end
      count = count + #case
    end
  end
  return run.result((options.is_client and launcher or membership).run(fuzz))
end

return puller
