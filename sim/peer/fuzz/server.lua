-- Fuzzes the server side of a running node, as a client that knows the secret and is not a member.
--
-- After a case that goes wrong the fuzzer sends a control, a plain valid fetch. If that fails too, the node as a whole
-- has failed: an outage. Otherwise the case is repeated. Silence counts only while the control is answered promptly, so
-- that an overloaded host is not taken for a hang.
--
-- Limits: there is one connection at a time, so races between requests are not found. Code behind an authentic join,
-- leave notice or command is not reached. Against `replisim node`, the model shares its JSON decoder with the node.
local cases = require("sim.peer.fuzz.server_cases")
local client = require("sim.peer.client")
local exchange = require("sim.peer.fuzz.exchange")
local native = require("sim.peer.native")
local request = require("sim.peer.request")
local run = require("sim.peer.fuzz.run")
local steps = require("sim.peer.steps")
local server = {}

local SECOND, MILLISECOND = client.SECOND, client.SECOND // 1000
local CONTROL = { "fetch" }
local CONTROL_ATTEMPTS = 6 -- A silent node thus gets 30 s.
local RESTART_ATTEMPTS = 30 -- A supervisor thus gets 3 s to restart the node.
local ATTEMPT_PAUSE_NS = 100 * MILLISECOND
local PROMPT_NS = 500 * MILLISECOND -- A later answer may indicate overload.
local REPEAT_COUNT = 8
local SIGHTINGS_MAX = 3 -- A wrong answer that no repetition confirms is a finding when it is seen this often.
local REDUCTION_NS = 20 * SECOND
local CLOCK_INTERVAL_NS = 60 * SECOND
local DRIFT_NS = 20 * MILLISECOND -- between the clocks of two hosts, from one reading to the next
-- The fuzzer's nonces take at most this many places in the node's memory, a tenth of the default (wire.md 8.5).
local NONCE_BUDGET = native.NONCE_COUNT_MAX // 10
local FILE_BYTES_MAX = 64 << 20

local options = native.options
local node = client.new("replisim-fuzz")
local file = { size_bytes = 0, content = "" }
local clock = { unix_s = 0, fraction_ns = 0, read_ns = 0 } -- the node's, as of its last heartbeat ack
local nonces_due_ns = 0 -- The next case must not start earlier.
local previous = {} -- the steps of the previous case
local sightings = {} -- how often each outcome was seen, or at least SIGHTINGS_MAX once it is a finding
local status, is_node_lost = "ok", false

local function stop(new_status, reason)
  status, is_node_lost = run.stop(new_status, reason), true
end

---- The node's id, clock and file ----

local function read_clock()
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
  return clock.unix_s + (native.now_ns() - clock.read_ns + clock.fraction_ns - DRIFT_NS) // SECOND
end

-- Returns false if the body is not the announced one.
local function read_file(ack)
  local pieces, given = {}, options.file
  if not node:read_body(ack.size_bytes, function(piece) pieces[#pieces + 1] = piece end) then
    return false
  end
  local content = table.concat(pieces)
  file = { path = given.path, sha256 = ack.sha256, size_bytes = #content, content = content }
  return native.hex(native.hash(content)) == ack.sha256 and #content == ack.size_bytes
    and (given.sha256 or ack.sha256) == ack.sha256 and (given.size_bytes or #content) == #content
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
  local expected = "the node survives a valid request"
  run.add_finding({ kind = "died", expected = expected, observed = reason }, CONTROL, false)
end

local function learn()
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
  local code = client.refusal(ack)
  if not code or not (path and ack.status == "ok" or not path and code == "manifest") then
    explain_failure("a valid fetch failed: " .. client.describe(ack))
  elseif path and ack.size_bytes > FILE_BYTES_MAX then
    stop("invalid", "--file: the file must have at most 64 MiB")
  elseif path and not read_file(ack) then
    local expected = "a body with the size and hash that the ack, --size and --sha256 state"
    local outcome = { kind = "bytes", expected = expected, observed = "a different body" }
    run.add_finding(outcome, CONTROL, true)
  end
end

---- Trying cases ----

-- Steps that are invalid, as a reduction can make them, are not sent and pass.
local function try(list)
  local unix_s = node_unix_s()
  local outcome = exchange.run(node, file, request.build(node, list, unix_s) or {}, unix_s)
  run.requests = run.requests + outcome.request_count
  -- The number of remembered nonces is their rate times their lifetime, so each one delays the next case in proportion.
  local now_ns = native.now_ns()
  nonces_due_ns =
    math.max(nonces_due_ns, now_ns - SECOND) + outcome.nonce_lifetime_s * SECOND // NONCE_BUDGET
  if nonces_due_ns > now_ns + 10 * MILLISECOND then native.pause(nonces_due_ns - now_ns) end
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

local function await_restart()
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

-- A request that is delayed may have become stale, or have exceeded a timeout of the node.
local function may_be_overload(outcome, control)
  if outcome.kind == "hang" then return control.wait_ns > PROMPT_NS end
  return outcome.wait_ns > client.PATIENCE_NS
end

-- A suspicion has the `outcome` that is being confirmed and reduced. That is the control's if `is_outage` is set.
-- `control_failure` is an outage that has cut this work short. Returns true if the steps go wrong in the same way.
local function fails_again(suspicion, list)
  if is_node_lost or suspicion.control_failure or native.is_interrupted() then return false end
  local outcome = try(list)
  local control = suspicion.is_outage and try_control_twice() or try_control()
  if native.is_interrupted() then return false end -- A signal cuts a wait short.
  if suspicion.is_outage then
    if control.is_wrong then await_restart() end
    return control.kind == suspicion.outcome.kind
  end
  suspicion.control_failure = control.is_wrong and control
  if control.is_wrong or not outcome.is_wrong or may_be_overload(outcome, control)
    or outcome.observed ~= suspicion.outcome.observed then
    return false
  end
  suspicion.outcome = outcome
  return true
end

---- Findings ----

-- Adds to the count of an outcome, and returns the count from before.
local function count_sighting(outcome, count)
  local key = outcome.expected .. ": " .. outcome.observed
  local before = sightings[key] or 0
  sightings[key] = before + count
  return before
end

local function report(suspicion, list, is_reproduced)
  local original = suspicion.outcome
  if count_sighting(original, SIGHTINGS_MAX) >= SIGHTINGS_MAX then return end
  if is_reproduced and not options.replay then
    local until_ns = native.now_ns() + REDUCTION_NS
    list = run.reduce(list, function(shorter)
      return native.now_ns() < until_ns and fails_again(suspicion, shorter)
    end)
  end
  -- Cases with different expectations may reduce to the same one.
  if suspicion.outcome.expected == original.expected
    or count_sighting(suspicion.outcome, SIGHTINGS_MAX) < SIGHTINGS_MAX then
    run.add_finding(suspicion.outcome, list, is_reproduced)
  end
end

-- Returns why the control can fail in this way although the node is correct, or nil.
local function explain_control(control)
  local code = control.code
  if control.is_unreachable then return "cannot connect to the node: " .. control.observed end
  if code == "auth" then
    return "the node now refuses valid fetches as not authentic; its clock or secret has changed, "
      .. "or its nonce_memory_size is below 100000, or this is a bug"
  end
  return file.path and (code == "manifest" or code == "not_found")
    and "the node no longer has the file of --file"
end

-- The node may fail a moment after the case that caused it, so the previous case is a suspect too.
local function investigate_outage(list, control)
  if native.is_interrupted() then return end
  local reason = explain_control(control)
  if reason then return stop("incomplete", reason) end
  local separator = #previous > 0 and #list > 0 and { "connect" } or {}
  local suspects = steps.join({ previous, separator, list })
  control.expected = "the node still answers a valid fetch"
  if control.kind == "hang" and control.wait_ns >= client.PATIENCE_NS then
    control.observed = "no answer within 30 s"
  end
  local suspicion = { outcome = control, is_outage = true }
  report(suspicion, suspects,
    options.replay ~= nil or await_restart() and fails_again(suspicion, suspects))
end

-- Silence must recur twice in a row. Any other outcome must recur once, since it may depend on how bytes are split.
local function confirm(suspicion, list)
  if suspicion.outcome.kind == "hang" then
    return fails_again(suspicion, list) and fails_again(suspicion, list)
  end
  for _ = 1, REPEAT_COUNT do
    if fails_again(suspicion, list) then return true end
  end
  return false
end

local function investigate(list, outcome)
  local control = outcome.kind == "died" and outcome or try_control()
  if control.is_wrong then return investigate_outage(list, control) end
  local count = count_sighting(outcome, 0)
  if count >= SIGHTINGS_MAX then return end
  local is_certain = outcome.kind ~= "hang" and not may_be_overload(outcome, control)
  read_clock() -- It may have been set.
  local suspicion = { outcome = outcome }
  local is_reproduced = confirm(suspicion, list)
  if is_reproduced or is_certain and (outcome.kind == "bytes" or count + 1 == SIGHTINGS_MAX) then
    report(suspicion, list, is_reproduced)
  elseif not suspicion.control_failure then
    run.unconfirmed = run.unconfirmed + (native.is_interrupted() and 0 or 1)
    count_sighting(suspicion.outcome, is_certain and 1 or 0)
  end
  if suspicion.control_failure then investigate_outage(list, suspicion.control_failure) end
end

local function search()
  while run.continues() and not is_node_lost do
    local list = options.replay or cases.draw(file)
    run.cases = run.cases + 1
    if native.now_ns() - clock.read_ns > CLOCK_INTERVAL_NS then read_clock() end
    local outcome = try(list)
    if outcome.is_wrong then investigate(list, outcome) end
    previous = list
  end
  -- The last case may have killed the node.
  local control = not is_node_lost and #run.findings == 0 and try_control_twice()
  if control and control.is_wrong then investigate_outage({}, control) end
end

---@return { status: peer.Status, report: table }
function server.run()
  learn()
  node.encoding = "current" -- A node must ignore the keys that it does not know.
  local _, problem = request.build(node, options.replay or {}, node_unix_s())
  if problem and status == "ok" then stop("invalid", "--replay: " .. problem) end
  if not options.file.path then
    table.insert(run.notes, "Bodies and offsets were not tested: name a file with --file.")
  end
  if #run.findings == 0 then search() end
  node:close()
  return run.result(status)
end

return server
