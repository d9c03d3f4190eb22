-- Builds the listener's answers to fetches from steps. Any step may be omitted, so a case can be reduced step by step.
local native = require("sim.tools.peer.native")
local steps = require("sim.tools.peer.steps")
local answer = {}

--- wire.md 12.6: a node may give up after this many answers.
answer.ATTEMPT_COUNT = 3
--- This number limits each size, and exceeds that of any answer.
answer.ALL = 2 * native.FRAME_LENGTH_MAX
--- The members of a correct ack, apart from its status.
answer.FIELDS = '"size_bytes":$size,"sha256":"$sha256","byte_offset":$offset'
--- This step makes the ack agree with a wrong file.
answer.FORGED_ACK =
  'ack {"status":"ok","size_bytes":$size,"sha256":"$forged","byte_offset":$offset}'

local ALL = answer.ALL
local ENDINGS = { close = true, reset = true, hold = true, stall = true, flood = true,
  kill = native.options.is_client }
local DEEP = ("["):rep(100000)

---@type peer.StepKind[]
answer.STEPS = {
  { "file SIZE", "begins a case; the default size is 1000 bytes", max = ALL },
  { "answer ENDING", "begins the answer to the next fetch, which ends with `close` "
    .. "or `reset`. `stall` waits until the client disconnects, and `hold` does so if the model "
    .. "has disconnected. `flood` sends bytes without end. With --client, `kill` sends SIGKILL" },
  { "ack TEXT", "replaces the JSON of the ack" },
  { "preface TEXT", "sends bytes before the frame" },
  { "size_delta N", "adds to size_bytes in the ack" },
  { "offset_delta N", "adds to byte_offset in the ack" },
  { "type_delta N", "adds to the type of the frame" },
  { "length_delta N", "adds to the length of the frame" },
  { "padding_bytes N", "adds spaces to the JSON", max = ALL },
  { "truncated_bytes N", "cuts the end off the frame, and sends no body", max = ALL },
  { "omitted_bytes N", "shortens the body", max = ALL },
  { "extra_bytes N", "lengthens the body", max = ALL },
  { "corrupt_byte N", "changes byte N of the file, counted from 1", max = ALL },
  { "file_delta N", "serves a file that is N bytes longer, and announces its size" },
  { "start_delta N", "serves from N bytes after the requested offset, and announces that" },
  { "first_bytes N", "sets the size of the first write", max = ALL },
  { "piece_count N", "sends this many pieces between the first write and the rest", max = ALL },
  { "piece_bytes N", "sets the size of those pieces", max = ALL },
  { "pause_ms N", "pauses between writes, and before a reset", max = 1000 },
  { "persist", "with --client: repeats the answer until the client exits", needs_client = true },
  { "part_bytes N", "with --client: resizes the partial file if the client ends after this answer",
    max = ALL, needs_client = true },
  { "name TEXT", "with --client: sets a part of the file's name", needs_client = true },
  { "hash_digit N", "with --client: changes digit N of the manifest's hash, so no body is right",
    max = 64, needs_client = true },
}
local parse = steps.parser(answer.STEPS)

---@alias peer.Answer table<string, any> the arguments of its steps by their names, and its `ending`

---@class peer.Case
---@field steps string[]
---@field size_bytes integer
---@field answers peer.Answer[] later answers are correct
---@field name? string
---@field hash_digit? integer

--- Returns an answer without flaws.
---@param ending? string
---@return peer.Answer
function answer.correct(ending)
  local correct = { ending = ending or "close" } ---@type peer.Answer
  for _, kind in ipairs(answer.STEPS) do
    local name = kind[1]:match("^(%S+) N$")
    if name then correct[name] = 0 end
  end
  return correct
end

--- Converts the steps of one case. Steps before any "answer" belong to the first.
--- Returns nil, the index of an invalid step and the problem if there is one.
---@param list any[]
---@return peer.Case?
---@return integer?
---@return string?
function answer.parse(list)
  local case = { size_bytes = 1000, answers = {}, steps = list }
  for index, step in ipairs(list) do
    local kind, arguments = parse(step)
    if not kind then return nil, index, arguments end
    local name, value, answers = kind[1]:match("%S+"), arguments[1], case.answers
    if kind.needs_client and not native.options.is_client then
      return nil, index, "this step needs --client"
    elseif name == "file" then
      case.size_bytes = value
    elseif name == "hash_digit" then
      case.hash_digit = value > 0 and value or nil
    elseif name == "name" then
      case.name = steps.expand(value, {})
      if #case.name > 200 or case.name:find("[%c/]") or not utf8.len(case.name) then
        return nil, index, "expected at most 200 bytes of UTF-8, without / or control characters"
      end
    elseif name ~= "answer" then
      answers[1] = answers[1] or answer.correct()
      answers[#answers][name] = value or true
    elseif #answers == answer.ATTEMPT_COUNT then
      return nil, index, "a file has at most 3 answers"
    elseif not ENDINGS[value] then
      return nil, index, "expected close, reset, hold, stall, flood, or with --client kill"
    else
      answers[#answers + 1] = answer.correct(value)
    end
  end
  return case
end

local function drop_last(bytes, count) return bytes:sub(1, -count - 1) end

local function clamp(number, low, high) return math.max(low, math.min(number, high)) end

--- Returns the bytes of the answer to a fetch from `offset`.
---@param flaws peer.Answer
---@param probe peer.Probe
---@param offset integer
---@return string
function answer.build(flaws, probe, offset)
  local at, delta = flaws.corrupt_byte, clamp(flaws.file_delta, -ALL, ALL)
  local file = drop_last(probe.content, math.max(-delta, 0)) .. ("+"):rep(delta)
  if at > 0 and at <= #file then
    file = file:sub(1, at - 1) .. string.char(file:byte(at) ~ 1) .. file:sub(at + 1)
  end
  offset = clamp(offset + flaws.start_delta, 0, #file)
  local variables = {
    size = #file - offset + flaws.size_delta, offset = offset + flaws.offset_delta,
    sha256 = probe.sha256, forged = flaws.ack and native.hex(native.hash(file)) or probe.sha256,
    deep = DEEP,
  }
  -- wire.md 3: an offset of 0 is omitted.
  local fields = variables.offset == 0 and answer.FIELDS:match("(.*),") or answer.FIELDS
  local json = steps.expand(flaws.ack or ('{"status":"ok",%s}'):format(fields), variables)
    .. (" "):rep(flaws.padding_bytes)
  local head =
    (">I4B"):pack((#json + 1 + flaws.length_delta) & 0xffffffff, (0x21 + flaws.type_delta) & 0xff)
  local body = flaws.truncated_bytes > 0 and ""
    or drop_last(file:sub(offset + 1), flaws.omitted_bytes) .. ("+"):rep(flaws.extra_bytes)
  return steps.expand(flaws.preface or "", variables)
    .. drop_last(head .. json, flaws.truncated_bytes) .. body
end

return answer
