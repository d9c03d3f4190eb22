-- The catalogue of `replisim conform --listen`: how a node must fetch. Most items have a test file, whose answers are
-- given as steps. These items run concurrently.
local answer = require("sim.peer.answer")
local client = require("sim.peer.client")
local membership = require("sim.peer.membership")
local native = require("sim.peer.native")
local probe = require("sim.peer.probe")
local steps = require("sim.peer.steps")
local suite = require("sim.peer.conform.suite")
local puller = {}

local FILE, HALF = "file 20000", "omitted_bytes 10000"
local NO_BODY, NO_FRAME = "omitted_bytes " .. answer.ALL, "truncated_bytes " .. answer.ALL
local TRICKLE = { "answer stall", "piece_count " .. answer.ALL, "piece_bytes 1", "pause_ms 500" }
local OK = '"status":"ok",' .. answer.FIELDS

-- The ack has no body, so that it alone must make the node disconnect.
local function ack_only(...) return { "answer stall", NO_BODY, ... } end

local function refusal(code, text)
  return { "answer close", NO_BODY,
    ('ack {"status":"error","code":"%s","error":"%s","size_bytes":0,"sha256":""}')
    :format(code, text) }
end

local JOIN, COMMAND = 1, 2

-- An item with `problem` judges all fetches of the node. One with `needs_resume` is skipped if the node never resumes.
---@type conform.Item[]
local ITEMS = {
  { "join", "5.1", "a node that knows the secret can join" },
  { "command", "5.5", "a member with a writing role can register files" },
  { "fetch", "5.4", "a registered file is fetched from its origin, and served to others",
    steps = {} },
  { "answer-pieces", "1.2", "an answer may arrive in pieces",
    steps = { "piece_count 60", "piece_bytes 3", "pause_ms 2" } },
  { "answer-more", "5.4", "bytes beyond the announced length are ignored",
    steps = { "extra_bytes 8" } },
  { "json-unknown-key", "4.1", "an unknown key is ignored",
    steps = { 'ack {"unheard_of":{"a":[1,null]},' .. OK .. "}" } },
  { "json-key-case", "4.1", "keys are case-insensitive", may_differ = true,
    steps = { 'ack {"STATUS":"ok",' .. answer.FIELDS .. "}" } },
  { "json-syntax", "4.1", "an answer with a syntax error in its last byte is refused",
    may_differ = true, steps = ack_only("ack {" .. OK .. "}x") },
  { "frame-garbage", "1.2", "bytes that are not a frame are refused",
    steps = ack_only("preface HTTP/1.1 400 Bad Request%0D%0A%0D%0A", NO_FRAME) },
  { "frame-too-long", "1.1", "a length above 1,048,576 is refused at once",
    steps = ack_only("preface %00%10%00%01!", NO_FRAME) },
  { "frame-type", "2", "a message of another type is refused",
    steps = ack_only("type_delta -28") }, -- a HeartbeatAck
  { "ack-size", "3", "a size that differs from the manifest is refused",
    steps = ack_only("size_delta 1") },
  { "ack-negative", "3", "a size below 0 is refused", steps = ack_only("size_delta -20001") },
  { "ack-hash", "3", "a hash that differs from the manifest is refused before the body",
    steps = ack_only(('ack {"status":"ok","size_bytes":$size,"sha256":"%064x"}'):format(255)) },
  { "code-not-found", "7", "a peer that lacks the file is asked again later",
    steps = refusal("not_found", "file not found on local backend") },
  { "code-manifest", "7", "a peer whose manifest lacks the file is asked again later",
    steps = refusal("manifest", "file not in manifest") },
  { "code-backend", "7", "a peer that cannot read its disk is asked again later",
    steps = refusal("backend", "the disk is unavailable") },
  { "body-hash", "8.1", "wrong bytes are discarded, and the file is fetched again",
    weak = { "trusts_full_part_files",
      "a corrupt part file of the full size is kept, and ends the pull" },
    steps = { "corrupt_byte 10000" } },
  { "body-short", "5.4", "a body that ends early is fetched again", steps = { HALF } },
  { "body-reset", "5.4", "a body whose connection is reset is fetched again",
    steps = { "answer reset", HALF, "pause_ms 100" } },
  { "resume", "3", "a resumed fetch completes the file", needs_resume = true, steps = { HALF } },
  { "resume-echo", "3", "a resumed body from the wrong offset is refused", needs_resume = true,
    steps = steps.join({ { HALF }, ack_only("offset_delta 1") }) },
  { "resume-refused", "7", "after a refused offset the whole file is fetched", needs_resume = true,
    weak = { "keeps_wrong_part_files", "the refused offset is requested again" },
    steps = steps.join({ { HALF }, refusal("bad_offset", "no such offset") }) },
  { "request-mac", "8.1", "all requests have valid MACs", problem = "mac" },
  { "request-time", "8.2", "all timestamps are fresh", problem = "time" },
  { "request-nonce", "8.3", "each request has a new nonce of 32 bytes in hex", problem = "nonce" },
  { "request-binding", "8.7", "a second MAC covers the addressee and the offset of a request",
    weak = { "lacks_second_mac", "a fetch does not name its addressee" }, problem = "binding" },
  { "deadline-ack", "6", "the node disconnects from a silent peer after its timeout",
    needs_time = true, steps = ack_only(NO_FRAME) },
  { "deadline-pieces", "6", "the same timeout applies to an answer that arrives slowly",
    needs_time = true, steps = steps.join({ TRICKLE, { NO_BODY } }) },
  { "deadline-body", "6", "the node abandons a slow body after 60 s", needs_time = true,
    weak = { "lacks_body_timeout", "a body has no timeout" },
    steps = steps.join({ TRICKLE, { "first_bytes 10000" } }) },
}

-- A known weakness shows as one of these faults.
local WEAK_FAULTS = { offset_kept = true, no_hang_up = true, not_asked_again = true }

-- Any other fault means that the node refuses a valid answer.
local RULES_OF_FAULTS = {
  wrong_bytes = "unverified-file", accepted = "unverified-file", no_hang_up = "time-limit",
  offset_beyond = "resume-offset", offset_kept = "resume-offset", died = "crash",
  unresponsive = "hang", not_served = "hang", not_asked = "hang", not_asked_again = "hang",
}

local function judge_file(item, file)
  if item.needs_resume and file.asked_count > 1 and not file.has_resumed then
    return "skipped", "the node fetches the whole file again, which is allowed"
  end
  if not file.fault then return "held", "" end
  if item.may_differ and file.fault ~= "wrong_bytes" and file.fault ~= "died" then
    return "differs", probe.FAULTS[file.fault][3]
  end
  return WEAK_FAULTS[file.fault] and "weak" or "failed", probe.FAULTS[file.fault][3]
end

-- Records the result of the join or a command, which all later items depend on. Returns true if they can run.
local function record_request(member, record, number, name, failure)
  if member.is_cancelled then return false end
  record(number, failure and "failed" or "held", failure and (failure == "refused"
    and ("the node refuses %s: %s"):format(name, member.note) or name .. " gets no valid answer"))
  return not failure
end

-- Runs the items with test files that wait for a timeout, or the others. Returns false if the run cannot go on.
local function run_files(member, record, needs_time)
  local began_ns, running = native.now_ns(), {}
  for number, item in ipairs(ITEMS) do
    if item.steps and item.needs_time == needs_time then
      running[number] =
        member:offer(item[1], (assert(answer.parse(steps.join({ { FILE }, item.steps })))))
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
    for number, file in next, running do
      if file.is_judged then
        local verdict, note = judge_file(ITEMS[number], file)
        record(number, verdict, note, native.now_ns() - began_ns, RULES_OF_FAULTS[file.fault])
        running[number] = nil
      end
    end
  end
  return may_continue
end

local function judge_requests(member, record)
  for number, item in ipairs(ITEMS) do
    local problem = member.problems[item.problem]
    if item.problem and not next(member.nonces) then
      record(number, "skipped", "the node sent no fetch")
    elseif item.problem then
      record(number, problem and "weak" or "held", problem, nil, "invalid-request")
    end
  end
end

---@return table[]
function puller.list() return suite.list(ITEMS) end

---@return { status: peer.Status, report: table }
function puller.run()
  local report, record = suite.begin(ITEMS)
  local status = membership.run(function(member, failure)
    member.checks_requests = true
    local reason = "the node has nothing to fetch"
    if record_request(member, record, JOIN, "the join", failure) and run_files(member, record) then
      judge_requests(member, record)
      if native.options.is_quick then reason = suite.QUICK else run_files(member, record, true) end
    end
    for number in ipairs(ITEMS) do
      record(number, "skipped", member.is_cancelled and "interrupted" or reason)
    end
    return "ok"
  end)
  return { status = status, report = report }
end

return puller
