-- The fixed cases for a fetch client. They are the items of `conform`, and the fuzzer begins with them.
--
-- An item has `cases`, or `problems`, which are faults that any request can show. One with `needs_resume` is skipped if
-- the client never resumes. One with `only` needs that option.
local answer = require("sim.tools.peer.answer")
local native = require("sim.tools.peer.native")

local HALF = "omitted_bytes 10000"
local NO_BODY, NO_FRAME = "omitted_bytes " .. answer.ALL, "truncated_bytes " .. answer.ALL
local RESUME = HALF .. "|answer close|"
local TRICKLE = "answer stall|piece_count " .. answer.ALL .. "|piece_bytes 1|pause_ms 500|"
local OK = '"status":"ok",' .. answer.FIELDS
local FORGED = "|" .. answer.FORGED_ACK
local ACK_LENGTH = 111 -- of the frame for a file of 20000 bytes
-- The ack takes most of the fetch timeout, but stays within its own limit.
local LATE_ACK = "answer stall|piece_count 10|piece_bytes 1|pause_ms "
  .. math.min(native.options.fetch_timeout_ms // 12, 700) .. "|"

-- Each argument is a case, with "|" between its steps.
local function cases(...)
  local lists = {}
  for index, text in ipairs({ ... }) do
    lists[index] = { not text:find("^file") and "file 20000" or nil }
    for step in text:gmatch("[^|]+") do table.insert(lists[index], step) end
  end
  return lists
end

local function refusal(code, text)
  return ('%s|ack {"status":"error","code":"%s","error":"%s","size_bytes":0,"sha256":""}')
    :format(NO_BODY, code, text)
end

local function frame_of(length) return "padding_bytes " .. length - ACK_LENGTH end

---@type conform.Item[]
local ITEMS = {
  { "join", "5.1", "a node that knows the secret can join", only = "listen" },
  { "command", "5.5", "a member with a writing role can register files", only = "listen" },
  { "fetch", "12.4", "a file is fetched and published",
    cases = cases("", "file 1", "file 1500000|answer hold") },
  { "answer-pieces", "12.4", "an answer may arrive in pieces, and have the longest frame",
    cases = cases("piece_count 60|piece_bytes 3|pause_ms 2", "first_bytes 9000|pause_ms 600",
      frame_of(native.FRAME_LENGTH_MAX)) },
  { "answer-more", "12.4", "bytes beyond the announced length are ignored",
    cases = cases("extra_bytes 8", "first_bytes 9000|pause_ms 50|extra_bytes 8",
      "answer flood") },
  { "json-unknown-key", "12.3", "an unknown key is ignored",
    cases = cases('ack { "unheard_of" : {"size_bytes":[1,null],"status":"%C3%A9}"}, '
      .. answer.FIELDS .. [[, "status" : "\u006fk" }]]) },
  { "json-key-case", "4.1", "keys are case-insensitive",
    cases = cases('ack {"STATUS":"ok",' .. answer.FIELDS .. "}") },
  { "json-syntax", "4.1", "an ack that is not a valid message is refused",
    cases = cases("ack {" .. OK .. "}x", "ack null", "ack %FF", "ack $deep",
      'ack {"status":"ok","size_bytes":[],"sha256":7}') },
  { "frame-garbage", "12.3", "bytes that are not a frame are refused",
    cases = cases("answer stall|preface HTTP/1.1 400 Bad Request%0D%0A%0D%0A|" .. NO_FRAME,
      "answer stall|preface %00%00%00%00|" .. NO_FRAME, NO_FRAME, "truncated_bytes 50") },
  { "frame-too-long", "12.3", "a length above 1,048,576 is refused at once",
    cases = cases("answer stall|preface %00%10%00%01!|" .. NO_FRAME,
      "answer flood|preface %FF%FF%FF%F0!|" .. NO_FRAME) },
  { "frame-type", "12.3", "a message of another type is refused", -- a HeartbeatAck
    cases = cases("type_delta -28", "answer stall|type_delta -28|" .. NO_BODY) },
  { "ack-size", "12.3", "a size that differs from the manifest is refused",
    cases = cases("answer stall|size_delta 1", "answer stall|file_delta -5000",
      "file_delta -20000" .. FORGED, "file_delta 5000" .. FORGED,
      "answer flood|size_delta 2000000000") },
  { "ack-negative", "12.3", "a size below 0 is refused",
    cases = cases("answer stall|size_delta -20001") },
  { "ack-hash", "12.3", "a hash that differs from the manifest is refused before the body",
    cases = cases("corrupt_byte 10000" .. FORGED,
      "answer stall|corrupt_byte 1|" .. NO_BODY .. FORGED,
      'answer stall|corrupt_byte 1|ack {"status":"ok","size_bytes":$size}',
      'ack {"status":"ok","size_bytes":$size,"sha256":""}',
      RESUME .. "corrupt_byte 15000" .. FORGED) },
  { "code-not-found", "12.6", "a peer that lacks the file is asked again later",
    cases = cases(refusal("not_found", "file not found on local backend")) },
  { "code-manifest", "12.6", "a peer whose manifest lacks the file is asked again later",
    cases = cases(refusal("manifest", "file not in manifest")) },
  { "code-backend", "12.6", "after any other status or code, the peer is asked again later",
    cases = cases("answer hold|" .. refusal("backend", "the disk is unavailable"),
      'ack {"status":"error",' .. answer.FIELDS .. "}",
      NO_BODY .. '|ack {"status":"error","code":"auth","process":4503599627370497}',
      'ack {"status":"busy","code":"unheard_of",' .. answer.FIELDS .. "}") },
  { "body-hash", "12.1", "wrong bytes are discarded, also in a resumed file",
    weak = { "trusts_full_part_files",
      "a corrupt part file of the full size is kept, and ends the pull" },
    cases = cases("corrupt_byte 10000", "corrupt_byte 5000|" .. HALF,
      RESUME .. "corrupt_byte 20000", "file 1|corrupt_byte 1",
      "file 1500000|corrupt_byte 1500000") },
  { "body-short", "12.1", "a body that ends early is fetched again",
    cases = cases("omitted_bytes 1", "omitted_bytes 19999", NO_BODY) },
  { "body-reset", "12.1", "a body whose connection is reset is fetched again",
    cases = cases("answer reset|pause_ms 100|" .. HALF) },
  { "resume", "12.5", "a resumed fetch completes the file", needs_resume = true,
    cases = cases(HALF, "file 300000|omitted_bytes 200000|answer close|" .. HALF) },
  { "resume-echo", "12.3", "a resumed body from the wrong offset is refused", needs_resume = true,
    cases = cases(HALF .. "|answer stall|offset_delta 1", RESUME .. "start_delta -10000") },
  { "resume-refused", "12.5", "after a refused offset the whole file is fetched",
    needs_resume = true,
    weak = { "keeps_wrong_part_files", "the refused offset is requested again" },
    cases = cases(RESUME .. refusal("bad_offset", "no such offset")) },
  { "request-mac", "12.2", "all requests have valid MACs", problems = { "wrong_mac" } },
  { "request-time", "12.2", "all timestamps are fresh", problems = { "wrong_time" } },
  { "request-nonce", "12.2", "each request has a new nonce of 32 bytes in hex",
    problems = { "wrong_nonce" } },
  { "request-binding", "12.2", "a second MAC covers the addressee and the offset of a request",
    weak = { "lacks_second_mac", "a fetch does not name its addressee" },
    problems = { "wrong_binding", "no_binding" } },
  { "deadline-ack", "12.7", "the client disconnects from a silent peer after its timeout",
    needs_time = true, cases = cases("answer stall|" .. NO_FRAME) },
  { "deadline-pieces", "12.7", "the same timeout applies to an answer that arrives slowly",
    needs_time = true, cases = cases(TRICKLE .. NO_BODY) },
  { "deadline-body", "12.7", "the client abandons a slow body after its fetch timeout",
    needs_time = true, weak = { "lacks_body_timeout", "a body has no timeout" },
    cases = cases(TRICKLE .. "first_bytes 10000", "answer stall|" .. HALF) },
  { "fetch-empty", "12.4", "an empty file is published",
    weak = { "cannot_serve_empty_files", "an empty file is not served to others" },
    cases = cases("file 0|answer hold", "file 0|file_delta 5" .. FORGED) },

  { "fetch-name", "12.2", "a path may have spaces, quotes and any UTF-8", only = "is_client",
    cases = cases('name A "b" %2541+%C3%A9%F0%9F%98%80') },
  { "hash-whole", "12.1", "all digits of the hash are compared", only = "is_client",
    cases = cases("hash_digit 64|persist") },
  { "gives-up", "12.8", "the client gives up on a peer that keeps failing", only = "is_client",
    cases = cases("persist|" .. HALF, "persist|" .. refusal("bad_offset", ""),
      "persist|" .. refusal("backend", ""), "answer reset|persist|" .. NO_FRAME) },
  { "killed", "12.5", "the client recovers from any partial file", only = "is_client",
    cases = cases("answer kill|" .. HALF, "answer kill|corrupt_byte 1|" .. HALF,
      "file 300000|answer kill|part_bytes 300000|" .. HALF,
      "file 300000|answer kill|part_bytes 300100|" .. HALF) },
  { "deadline-total", "12.7", "the fetch timeout includes the wait for the ack", only = "is_client",
    needs_time = true, cases = cases(LATE_ACK .. HALF) },
}

local catalogue = {} ---@type conform.Item[]
for _, item in ipairs(ITEMS) do
  if not item.only or native.options[item.only] then catalogue[#catalogue + 1] = item end
end
return catalogue
