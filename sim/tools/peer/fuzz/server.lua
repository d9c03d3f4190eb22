-- Fuzzes the server side of a running node, as a client that knows the secret and is not a member.
--
-- After a case that goes wrong the fuzzer sends a control, a plain valid fetch. If that fails too, the node as a whole
-- has failed: an outage. Otherwise the case is repeated. Silence counts only while the control is answered promptly, so
-- that an overloaded host is not taken for a hang.
--
-- Limits: code behind an authentic join, leave notice or command is not reached. Against `replisim node`, the model
-- shares its JSON decoder with the node.
local abilities = require("sim.tools.peer.abilities")
local background = require("sim.tools.peer.fuzz.background")
local cases = require("sim.tools.peer.fuzz.server_cases")
local client = require("sim.tools.peer.client")
local exchange = require("sim.tools.peer.fuzz.exchange")
local leaks = require("sim.tools.peer.fuzz.leaks")
local native = require("sim.tools.peer.native")
local opening = require("sim.tools.peer.fuzz.opening")
local request = require("sim.tools.peer.request")
local rules = require("sim.tools.peer.rules")
local run = require("sim.tools.peer.fuzz.run")
local setup = require("sim.tools.peer.setup")
local steps = require("sim.tools.peer.steps")
local server = {}

local SECOND, MILLISECOND = client.SECOND, client.SECOND // 1000
local CONTROL = { "fetch" }
local CONTROL_ATTEMPTS = 6 -- A silent node thus gets 30 s.
local RESTART_ATTEMPTS = 30 -- A supervisor thus gets 3 s to restart the node.
local ATTEMPT_PAUSE_NS = 100 * MILLISECOND
local PROMPT_NS = 500 * MILLISECOND -- A later answer may indicate overload.
local REPEAT_COUNT = 8
local SLOW_RUN_S = 15 -- A run of this length waits for the slow cases that test time limits.
local RACE_NS = 3 * SECOND -- A replay repeats concurrent connections this long.
local REPLAY_COUNT = 100 -- It repeats other steps this often within that time, since a fault may be rare.
local CONNECTIONS_MAX = 60 -- of concurrent replays; a node must serve 64 (wire.md 6.2)
local SKEW_S = 20 -- between the clocks of two hosts, if no heartbeat tells the node's time
local SIGHTINGS_MAX = 3 -- A wrong answer that no repetition confirms is a finding when it is seen this often.
local REDUCTION_NS = 20 * SECOND
local CLOCK_INTERVAL_NS = 60 * SECOND
local DRIFT_NS = 20 * MILLISECOND -- between the clocks of two hosts, from one reading to the next
-- The fuzzer's nonces take at most this many places in the node's memory, a tenth of the default (wire.md 8.5).
local NONCE_BUDGET = native.NONCE_COUNT_MAX // 10
local FILE_BYTES_MAX = 64 << 20
-- These rules can be broken in many unrelated ways, so their ids name the topic of the reduced case.
local HAS_TOPIC = { crash = true, hang = true, ["valid-refused"] = true }

local options = native.options
local node = client.new("replisim-fuzz")
local file = { size_bytes = 0, content = "" }
local peer = { node = node, file = file, found = {}, skew_s = 0 } --[[@as fuzz.Peer]]
local clock = { unix_s = 0, fraction_ns = 0, read_ns = 0 } -- the node's, as of its last heartbeat ack
local nonces_due_ns = 0 -- The next case must not start earlier.
local latest = { {}, {} } -- the steps of the last two cases that were sent, apart from controls
local output_starts = {} -- where their output begins; the first case of a process includes that of its start
local has_slow_cases, is_opening = false, false
local sightings = {} -- how often each outcome was seen, or SIGHTINGS_MAX once it is listed
local status, is_node_lost = "ok", false
local needs = {} -- what a replay of the findings needs; it is saved with them
local verified_size_bytes ---@type integer? of --file, once its body has had the right hash

local function stop(new_status, reason)
  status, is_node_lost = run.stop(new_status, reason), true
end

-- Keeps what the node's process has printed since the case began, before later cases or a restart hide it.
local function keep_output(outcome)
  if outcome.output then return end
  outcome.exit = native.peer_exit()
  outcome.output = outcome.output_start and native.peer_output(outcome.output_start)
end

local function add_finding(outcome, list, is_reproduced)
  if outcome.rule then keep_output(outcome) end
  run.add_finding(outcome, list, is_reproduced)
end

local function cancel_slow_cases()
  background.cancel()
  has_slow_cases = false
end

---- The node's id, clock and file ----

local function read_clock()
  if not peer.found.heartbeat then return true end
  local asked_ns = native.now_ns()
  local ack = node:greet()
  if ack.type ~= "HeartbeatAck" or node.peer_id == "" or native.now_ns() - asked_ns > PROMPT_NS
    or math.abs(ack.timestamp - native.wall_unix_s()) > native.MAC_TOLERANCE_S then
    return false
  end
  clock.unix_s, clock.fraction_ns = ack.timestamp, ack.timestamp_fraction_ns
  clock.read_ns = native.now_ns()
  return true
end

-- Returns a time that the node's wall clock has certainly reached. It is less than 2 s behind.
local function node_unix_s()
  if not peer.found.heartbeat then return native.wall_unix_s() end
  return clock.unix_s + (native.now_ns() - clock.read_ns + clock.fraction_ns - DRIFT_NS) // SECOND
end

-- Returns false if the body is not the announced one.
local function read_file(ack)
  local pieces, given = {}, options.file
  needs.file_size_bytes = ack.size_bytes
  if not node:read_body(ack.size_bytes, function(piece) pieces[#pieces + 1] = piece end) then
    return false
  end
  local content = table.concat(pieces)
  file.path, file.sha256, file.size_bytes, file.content = given.path, ack.sha256, #content, content
  if native.hex(native.hash(content)) ~= ack.sha256 or #content ~= ack.size_bytes then
    return false
  end
  needs.needs_sha256 = (given.sha256 or ack.sha256) ~= ack.sha256
  needs.needs_size = (given.size_bytes or #content) ~= #content
  -- Those options identify the file, and the size that a faulty node announces does not.
  if needs.needs_sha256 or needs.needs_size then needs.file_size_bytes = 0 end
  return not (needs.needs_sha256 or needs.needs_size)
end

-- Explains why the node cannot be tested, unless it has died of the first fetch. That is a finding.
local function explain_failure(problem)
  native.pause(PROMPT_NS) -- A crash takes a moment.
  local _, failure, reason = node:send({ bytes = "", pauses = {} })
  if failure ~= "refused" then
    return stop("invalid", problem .. "; `replisim conform` may show why")
  end
  if native.traits.dies_of_early_fetch and options.file.path then -- behaviour.md 5.1
    return stop("incomplete", "the node died of a known defect of its release: a fetch before it "
      .. "knows a leader. Restart it, and wait until it has joined its cluster")
  end
  local expected = "the node survives a valid request, and one of each type with a wrong MAC"
  add_finding({ kind = "died", rule = "crash", expected = expected, observed = reason,
    output_start = 0 }, CONTROL, false)
  is_node_lost = true
end

local function discover()
  peer.found = abilities.discover(node)
  if peer.found.join and not peer.found.heartbeat then peer.found = abilities.discover(node) end
  run.skipped = abilities.skipped(peer.found)
  if peer.found.join and not peer.found.heartbeat then
    add_finding({ kind = "differs", rule = "valid-refused", detail = "heartbeat",
      expected = "a HeartbeatAck, since the node answers joins", observed = "none" }, CONTROL, true)
  end
  local address = options.members and options.members[1] or ""
  if not peer.found.heartbeat and not (address:find("^127%.") or address:find("^%[::1%]")) then
    peer.skew_s = SKEW_S
  end
end

local function learn()
  discover()
  for attempt = 1, math.maxinteger do
    if read_clock() then break end
    if attempt == 5 then
      return explain_failure(("the node does not answer a heartbeat of release %s in time")
        :format(native.release))
    end
  end
  local path, ack = options.file.path, node:ask(CONTROL)
  run.requests = 1
  -- Arc without a secret refuses every fetch as not authentic. It would accept any join, so it gets no case.
  local is_served = ack.type == "FetchFileAck" and ack.status == "ok"
  if not (path and is_served or not path and client.is_absent(ack)) then
    explain_failure(("a valid fetch%s failed: %s")
      :format(path and " of --file" or "", client.describe(ack)))
  elseif path and ack.size_bytes > FILE_BYTES_MAX then
    stop("invalid", "--file: the file must have at most 64 MiB")
  elseif path and not read_file(ack) then
    local expected = "a body with the size and hash that the ack, --size and --sha256 state"
    add_finding({ kind = "bytes", rule = "wrong-body", expected = expected,
      observed = "a different body" }, CONTROL, true)
    is_node_lost = true
  elseif path then
    verified_size_bytes = file.size_bytes
  end
end

---- Trying cases ----

-- Steps that are invalid, as a reduction can make them, are not sent and pass. A slow case only begins.
local function try(list)
  local outcome = exchange.new(peer, node_unix_s())
  local connections = request.build(node, list, outcome.unix_s) or {}
  if connections.is_slow then
    background.start(list, outcome, connections)
    return outcome
  end
  if list ~= CONTROL then
    latest[1], latest[2] = latest[2], list
    output_starts = { output_starts[2], output_starts[2] and native.peer_output_bytes() or 0 }
  end
  outcome.output_start = output_starts[2] or 0
  exchange.run(outcome, connections)
  background.poll() -- Slow cases must keep their schedule during a long reduction.
  run.requests = run.requests + outcome.request_count
  -- The number of remembered nonces is their rate times their lifetime, so each one delays the next case in proportion.
  local now_ns = native.now_ns()
  nonces_due_ns =
    math.max(nonces_due_ns, now_ns - SECOND) + outcome.nonce_lifetime_s * SECOND // NONCE_BUDGET
  if nonces_due_ns > now_ns + 10 * MILLISECOND then native.pause(nonces_due_ns - now_ns) end
  if list == CONTROL then outcome.is_wrong = outcome.rule ~= nil end
  return outcome
end

-- Sends the control until it passes or the node is dead. `wait_ns` of the result covers all attempts.
local function try_control()
  local outcome = try(CONTROL)
  for attempt = 1, CONTROL_ATTEMPTS - 1 do
    if not outcome.is_wrong or outcome.kind == "died" or native.is_interrupted() then break end
    -- The first pauses are short, so that a quick restart does not hide a crash.
    local pause_ns = (MILLISECOND // 2) << (2 * attempt)
    local waited_ns = outcome.wait_ns + pause_ns
    native.pause(pause_ns)
    outcome = try(CONTROL)
    outcome.wait_ns = outcome.wait_ns + waited_ns
  end
  return outcome
end

-- Sends the control now and after a pause, since a crash may take a moment.
local function try_control_twice()
  local control = try_control()
  if control.is_wrong then return control end
  native.pause(ATTEMPT_PAUSE_NS)
  return try_control()
end

local function await_restart(failure)
  keep_output(failure)
  native.restart_peer()
  output_starts = {}
  for _ = 1, RESTART_ATTEMPTS do
    if native.is_interrupted() then break end
    native.pause(ATTEMPT_PAUSE_NS)
    local control = try(CONTROL)
    if not control.is_wrong then return true end
    if control.wait_ns >= client.PATIENCE_NS then break end
  end
  is_node_lost = true
  return false
end

-- A request that is delayed may have exceeded a timeout of the node.
local function may_be_overload(outcome, control)
  if outcome.is_unreachable then return true end
  if outcome.kind == "hang" then return control.wait_ns > PROMPT_NS end
  return outcome.wait_ns > client.PATIENCE_NS
end

-- Neither load nor timing can explain wrong data, so it need not recur. A clock that was set can make a request stale.
local function is_proven(outcome)
  return outcome.rule == "wrong-body" or outcome.rule == "wrong-ack"
    or outcome.kind == "bytes" and outcome.rule ~= "stale"
end

local function is_minor(outcome) return run.order(outcome) >= #rules.RANKS end

local function key_of(outcome) return run.id(outcome) .. " " .. (outcome.flaw or "") end

-- Within a rank, what the sender obtains decides.
local function is_worse(outcome, other)
  if run.order(outcome) ~= run.order(other) then return run.order(outcome) < run.order(other) end
  return (outcome.gain or 0) > (other.gain or 0)
end

-- A suspicion has the `outcome` that is being confirmed and reduced. That is the control's if `is_outage` is set.
-- `control_failure` is an outage that has cut this work short. Returns true if the steps go wrong in the same way.
-- Once `may_worsen` is set, a worse outcome is accepted too, and replaces the suspicion's.
local function fails_again(suspicion, list)
  if is_node_lost or suspicion.control_failure or native.is_interrupted() then return false end
  if run.is_overdue() then return false end
  local outcome, former = try(list), suspicion.outcome
  former.is_repeated = true
  local control = suspicion.is_outage and try_control_twice()
    or (former.rule or outcome.rule) and try_control() or { wait_ns = 0 }
  if native.is_interrupted() then return false end -- A signal cuts a wait short.
  if suspicion.is_outage then
    if control.is_wrong then await_restart(control) end
    if control.kind ~= former.kind then return false end
    former.exit, former.output = control.exit, control.output
    return true
  end
  suspicion.control_failure = control.is_wrong and control
  if control.is_wrong or not outcome.is_wrong or may_be_overload(outcome, control)
    or is_worse(former, outcome) then
    return false
  end
  local is_accepted = key_of(outcome) == key_of(former)
    or suspicion.may_worsen and is_worse(outcome, former) and outcome.kind ~= "hang"
    and (is_proven(outcome) or try(list).rule == outcome.rule)
  if is_accepted then suspicion.outcome = outcome end
  if is_accepted and outcome.rule then keep_output(outcome) end
  return is_accepted
end

local function is_race(list) return cases.topics(list)[1] == "concurrency" end

-- Silence must recur twice in a row. Any other outcome must recur once, since it may depend on how bytes are split.
local function confirm(suspicion, list)
  if suspicion.outcome.kind == "hang" then
    return fails_again(suspicion, list) and fails_again(suspicion, list)
  end
  for _ = 1, is_race(list) and 4 * REPEAT_COUNT or REPEAT_COUNT do
    if fails_again(suspicion, list) then return true end
  end
  return false
end

-- First tries what a request that got too far can obtain. Each step then keeps the effect, or makes it worse.
local function reduce(suspicion, list)
  local until_ns = native.now_ns() + REDUCTION_NS
  local is_timed = suspicion.is_outage or suspicion.outcome.kind == "hang"
  suspicion.may_worsen = true
  -- A redirection drops the offset, so an unrelated finding would replace one that the offset causes.
  local is_kept = is_timed or suspicion.outcome.rule == "offset-at-end"
  for _, path in ipairs(is_kept and {} or { "$FILE", options.unregistered and "$UNREGISTERED" }) do
    local former, bolder = suspicion.outcome, cases.redirect(list, path)
    if fails_again(suspicion, bolder) and is_worse(suspicion.outcome, former) then list = bolder end
  end
  return run.reduce(list, function(shorter)
    return native.now_ns() < until_ns
      and (is_race(shorter) and not is_timed and confirm or fails_again)(suspicion, shorter)
  end)
end

---- Findings ----

-- Returns true if a listed finding may explain the outcome of these steps. A replay needs its own verdict.
local function is_explained(outcome, list)
  if options.is_replay and run.replayed and run.replayed.steps == list then return false end
  local id = run.id(outcome)
  for _, topic in ipairs(HAS_TOPIC[outcome.rule] and cases.topics(list) or {}) do
    if run.is_listed(id .. "/" .. topic) then return true end
  end
  if HAS_TOPIC[outcome.rule] then return run.is_listed(id) end
  return (sightings[key_of(outcome)] or 0) >= SIGHTINGS_MAX
end

local function report(suspicion, list, is_reproduced)
  local first = suspicion.outcome
  -- A case of the opening is short already, and each trial that hangs takes 5 s.
  local is_final = options.is_replay or is_opening and first.kind == "hang"
  if is_reproduced and not is_final then list = reduce(suspicion, list) end
  local outcome = suspicion.outcome
  -- The first outcome may have led to a worse one, whose id does not explain it.
  if not HAS_TOPIC[first.rule] then sightings[key_of(first)] = SIGHTINGS_MAX end
  if HAS_TOPIC[outcome.rule] and is_reproduced then outcome.detail = cases.topics(list)[1] end
  add_finding(outcome, list, is_reproduced)
end

-- Returns why the control can fail in this way although the node is correct, or nil.
local function explain_control(control)
  local code = control.code
  if control.is_unreachable then return "cannot connect to the node: " .. control.observed end
  -- Nobody else changes the secret, the files or the clock of a node that this process has started.
  if options.has_command then return nil end
  if code == "auth" then
    return "the node now refuses valid fetches as not authentic; its clock or secret has changed, "
      .. "or its nonce_memory_size is below 130000, or this is a bug"
  end
  return file.path and (code == "manifest" or code == "not_found")
    and "the node no longer has the file of --file"
end

-- The node may fail a moment after the case that caused it, so the previous case is a suspect too.
local function investigate_outage(control)
  cancel_slow_cases()
  if native.is_interrupted() then return end
  local reason = explain_control(control)
  if reason then return stop("incomplete", reason) end
  local suspects = steps.join({ latest[1], #latest[1] > 0 and { "connect" } or {}, latest[2] })
  control.expected = "the node still answers a valid fetch"
  control.output_start = output_starts[1] or 0
  if control.kind == "hang" and control.wait_ns >= client.PATIENCE_NS then
    control.observed = "no answer within 30 s"
  end
  local suspicion = { outcome = control, is_outage = true }
  if options.is_replay then
    report(suspicion, run.replayed and run.replayed.steps or suspects, run.replayed ~= nil)
    is_node_lost = not (options.keeps_going and await_restart(control))
  elseif run.is_overdue() then
    report(suspicion, suspects, false)
    is_node_lost = true
  elseif not await_restart(control) or not is_explained(control, suspects) then
    report(suspicion, suspects, fails_again(suspicion, suspects))
  end
end

local function investigate(list, outcome)
  local has_failed = #run.findings > 0 and not options.keeps_going
  if is_minor(outcome) and (has_failed or is_explained(outcome, list)) then return end
  if outcome.kind == "hang" then cancel_slow_cases() end -- Slow cases may cause a hang.
  local control = outcome.kind == "died" and outcome or try_control()
  if control.is_wrong then return investigate_outage(control) end
  if is_explained(outcome, list) then return end
  local key = key_of(outcome)
  local count = sightings[key] or 0
  local is_certain = outcome.kind ~= "hang" and not may_be_overload(outcome, control)
  if outcome.rule then keep_output(outcome) end
  read_clock() -- It may have been set.
  local suspicion = { outcome = outcome }
  local is_reproduced = confirm(suspicion, list)
  if is_reproduced or is_proven(outcome) or is_certain and count + 1 >= SIGHTINGS_MAX
    or not (outcome.rule or options.is_strict) then
    report(suspicion, list, is_reproduced)
  elseif run.is_overdue() then
    stop("incomplete", "the time ended before a suspicion was confirmed; raise --budget")
  elseif not suspicion.control_failure then
    run.unconfirmed = run.unconfirmed + (native.is_interrupted() and 0 or 1)
    sightings[key] = count + (is_certain and 1 or 0)
  end
  if suspicion.control_failure then investigate_outage(suspicion.control_failure) end
end

-- A slow case is not repeated, because that would take as long again.
local function report_slow_case()
  local slow = background.take()
  if not slow or native.is_interrupted() then return end
  local list, outcome, control = slow.steps, slow.case, try_control()
  if control.is_wrong then return investigate_outage(control) end
  if HAS_TOPIC[outcome.rule] then outcome.detail = cases.topics(list)[1] end
  if not outcome.is_unreachable then add_finding(outcome, list, outcome.replay ~= nil) end
end

local function try_and_investigate(list)
  if native.now_ns() - clock.read_ns > CLOCK_INTERVAL_NS then read_clock() end
  local outcome = try(list)
  if outcome.is_wrong then investigate(list, outcome) end
  if not is_node_lost then report_slow_case() end
  return outcome
end

local function may_continue()
  return not is_node_lost and (#run.findings == 0 or options.keeps_going)
end

-- Sends cheap fetches until at most `count` slow cases remain, or a finding ends the run.
local function await_slow_cases(count)
  while background.count() > count and not native.is_interrupted() and may_continue() do
    if run.is_overdue() then
      return stop("incomplete", "the time ended before a slow case was judged; raise --budget")
    end
    try_and_investigate({ "fetch", client.ABSENT, "age " .. cases.USUAL_AGE_S })
  end
end

-- Returns false if the leak check cannot continue. The search reports any wrong answers.
local function try_for_leaks(list)
  local slow_count, kind = background.count(), try(list).kind
  if kind == "died" or kind == "hang" or background.count() > slow_count then return false end
  report_slow_case()
  return not is_node_lost
end

local function report_leak(outcome, list)
  if not outcome then return end
  add_finding(outcome, list, true)
  -- The node would soon run out of the resource.
  if run.continues() or options.is_replay and options.keeps_going then native.restart_peer() end
end

local function replay_fast(finding)
  local list, until_ns = finding.steps, native.now_ns() + RACE_NS
  run.cases, run.replayed = run.cases + 1, finding
  for _ = 1, is_race(list) and math.maxinteger or REPLAY_COUNT do
    local is_wrong = try_and_investigate(list).is_wrong
    if is_wrong or native.now_ns() >= until_ns or native.is_interrupted() then break end
  end
  if options.is_replay and finding.kind == "leak" and may_continue() then
    report_leak(leaks.finish(list))
  end
  if not is_node_lost then run.end_replay(finding) end
end

-- Replays the slow findings concurrently, in batches that fit into the node's connections.
local function replay_slow()
  local used_count = 0
  for _, finding in ipairs(run.replays) do
    if finding.is_slow and used_count + finding.connection_count > CONNECTIONS_MAX then
      await_slow_cases(0)
      used_count = 0
    end
    if finding.is_slow and may_continue() then
      run.cases, run.replayed = run.cases + 1, used_count == 0 and finding or nil
      try(finding.steps).replay, used_count = finding, used_count + finding.connection_count
    end
  end
  await_slow_cases(0)
end

-- Checks the steps of all findings before any runs. Returns true if one of them is a leak.
local function prepare_replays()
  local has_leak = false
  for _, finding in ipairs(run.replays) do
    local connections, problem = request.build(node, finding.steps, node_unix_s())
    if not connections then
      status, is_node_lost = run.refuse_steps(finding, problem --[[@as string]]), true
      break
    end
    finding.is_slow, finding.connection_count = connections.is_slow, 0
    for _, connection in ipairs(connections) do
      finding.connection_count = finding.connection_count + (connection.count or 1)
    end
    has_leak = has_leak or finding.kind == "leak"
  end
  return has_leak
end

-- A replay that passes proves nothing if its offsets now mean other places in the file, or if its body is shorter.
local function check_replayed_file(finding)
  local size_bytes = finding.file_size_bytes
  if finding.needs_file ~= true then return end
  if math.type(size_bytes) ~= "integer" then
    return table.insert(run.notes, "This finding does not record its file, so a pass shows a fix "
      .. "only with the same --file, --sha256 and --size.")
  end
  local has_offset = table.concat(finding.steps, " "):find("byte_offset", 1, true)
  if has_offset and file.size_bytes ~= size_bytes
    or file.size_bytes < size_bytes and finding.rank ~= "security" then
    finding.verdict = "incomplete"
    if status ~= "ok" then return end
    stop("invalid", ("%s: --file %s has %d bytes, but this finding needs a file of %s%d bytes; the "
      .. "replay cannot show that it is fixed"):format(finding.file, file.path, file.size_bytes,
      has_offset and "" or "at least ", size_bytes))
  end
end

-- A violation of protocol hygiene may be the mild effect of a worse mistake, so it does not end the opening.
local function search()
  local drawn_count, fixed_count, began_ns = 0, #opening.cases(file), native.now_ns()
  local list
  run.begin_search()
  while not is_node_lost and run.continues(
    is_opening and run.findings[1] and is_minor(run.findings[1]), drawn_count < fixed_count) do
    if not has_slow_cases and drawn_count >= opening.IDLE_COUNT
      and not run.is_listed("server/blocked") then
      for _, slow in ipairs(opening.slow_cases(file)) do try(slow) end
      has_slow_cases = true
    end
    list, is_opening = cases.draw(file)
    run.cases, drawn_count = run.cases + 1, drawn_count + 1
    try_and_investigate(list)
    if not is_node_lost then report_leak(leaks.observe(list)) end
  end
  run.random_cases = math.max(drawn_count - fixed_count, 0)
  if drawn_count < fixed_count and #run.findings == 0 and not is_node_lost then
    local note = ("%d of the %d fixed cases did not run")
      :format(fixed_count - drawn_count, fixed_count)
    if run.is_overdue() then
      local needed_s = (native.now_ns() - began_ns) / 1e9 * fixed_count / math.max(drawn_count, 1)
      return stop("incomplete", ("%s; they need about --budget %.0f"):format(note, needed_s))
    end
    run.omit("fixed_cases", note .. ".")
  end
  if options.seconds >= SLOW_RUN_S then await_slow_cases(opening.SLOWEST_COUNT) end
  if #run.findings == 0 and (not has_slow_cases or background.count() > opening.SLOWEST_COUNT) then
    run.omit("time_limits", "The node's time limits were not tested: they need --budget 15.")
  end
end

-- Returns false for a replay of findings that were all found without --file, since none of them depends on a file.
local function must_fetch_file()
  for _, finding in ipairs(run.replays) do
    if finding.needs_file ~= false then return true end
  end
  return not options.is_replay
end

---@return peer.Result
function server.run()
  learn()
  node.encoding = "current" -- A node must ignore the keys that it does not know.
  node:close()
  local has_leak = status == "ok" and prepare_replays()
  if node.peer_id == "" and not native.traits.lacks_second_mac then
    table.insert(run.notes, "Correct second MACs were not tested: name the node with --node-id.")
  end
  local is_watched = not is_node_lost and (has_leak or not options.is_replay)
  local problem = is_watched and leaks.begin(try_for_leaks, cancel_slow_cases) or nil
  if problem then stop("invalid", problem) end
  for _, finding in ipairs(run.replays) do
    if not finding.is_slow and may_continue() then replay_fast(finding) end
  end
  replay_slow()
  if not is_node_lost and not options.is_replay then search() end
  background.cancel()
  if not (is_node_lost or options.is_replay or run.findings[1]) then report_leak(leaks.finish()) end
  if not is_node_lost and #run.findings == 0 and run.is_overdue(run.LONG_OVERTIME_S) then
    stop("incomplete", "the time ended before a suspected leak was judged; raise --budget")
  end
  -- The last case may have killed the node.
  local control = not is_node_lost and #run.findings == 0 and try_control_twice()
  if control and control.is_wrong then investigate_outage(control) end
  local omission = must_fetch_file() and setup.explain_missing_file(verified_size_bytes) or nil
  local is_cut_short = is_node_lost and not (options.is_replay or omission)
  if is_cut_short and status == "ok" and #run.findings == 0 then
    stop("incomplete", "the node cannot be tested further after a finding of the baseline")
  end
  local checks_files = options.is_replay or #run.findings + #run.known == 0
  for _, finding in ipairs(run.replays) do
    if checks_files and finding.verdict == "pass" then check_replayed_file(finding) end
  end
  node:close()
  local result = run.result(status, omission)
  result.needs = next(needs) and needs
  return result
end

return server
