-- What a fetch client can do wrong (wire.md 12). The names are part of the ids in baselines, so they must not change.
local rules = require("sim.tools.peer.rules")
local faults = {}

---@class peer.Fault
---@field section string of wire.md
---@field rule? string a name in rules.lua. Without one, the fault is a difference that wire.md allows.
---@field kind "died"|"hang"|"leak"|"bytes"|"differs"
---@field expected string
---@field observed string

---@type table<string, peer.Fault>
faults.BY_NAME = {}
for name, row in pairs({
  wrong_bytes = { "12.1", "unverified-file", "bytes", "the file of the manifest, or no file",
    "the client keeps wrong bytes, and publishes them" },
  truncated = { "12.1", "unverified-file", "differs", "the file of the manifest, or no file",
    "the client publishes only the beginning of the file" },
  wrong_tail = { "5.7", "wrong-body", "bytes", "the file from the requested offset on",
    "the node has the file, but serves wrong bytes from an offset" },
  published_early = { "12.1", "unverified-file", "bytes", "the verified file appears in one step",
    "the client writes to the file under its final name, or removes it again" },
  false_success = { "12.8", "false-success", "bytes", "exit code 0 only with the file",
    "the client exits with code 0, but FOLDER/PATH is not a file" },

  wrong_mac = { "12.2", "invalid-request", "differs", "the MAC of wire.md 8.1",
    "a request has a wrong MAC" },
  wrong_binding = { "12.2", "invalid-request", "differs", "the second MAC of wire.md 8.7",
    "a second MAC is wrong" },
  wrong_time = { "12.2", "invalid-request", "differs", "the current time in Unix seconds",
    "a timestamp differs from our clock by more than 300 s" },
  wrong_nonce = { "12.2", "invalid-request", "differs", "a new nonce in each request",
    "a nonce was used twice, or is not 64 lowercase hex digits" },
  no_request = { "12.2", "invalid-request", "differs", "one valid FetchFile for PATH",
    "the client exited without a valid request for the file" },
  not_asked = { "12.2", "hang", "hang", "a fetch within 15 s",
    "the client sent no valid request for the file" },
  hung_up = { "12.4", "valid-refused", "differs", "acceptance of the answer",
    "the client disconnected, or shut down its side, during a valid answer" },
  asked_again = { "12.4", "valid-refused", "differs", "acceptance of the answer",
    "the client asked again after a valid answer" },
  gave_up = { "12.4", "valid-refused", "differs", "the file, and exit code 0",
    "the client gave up after a valid answer" },
  not_served = { "12.4", "hang", "hang", "the file on the node",
    "the node does not serve the file 15 s after a valid answer" },
  stuck = { "12.6", "valid-refused", "differs", "the file, once the peer is honest",
    "the client lacks the file after three attempts with an honest peer" },
  not_asked_again = { "12.6", "hang", "hang", "another fetch",
    "the node did not ask for the file again within 15 s" },
  no_hang_up = { "12.7", "time-limit", "hang",
    "a closed connection after the answer, after 15 s without an ack, or after the fetch timeout",
    "the client did not disconnect in time" },
  unbounded = { "12.7", "unbounded", "differs", "at most a frame and the file are read",
    "the client keeps reading whatever the peer sends" },
  memory = { "12.7", "unbounded", "differs", "memory for a frame and the file",
    "the client uses more than 512 MiB" },
  died = { "12.7", "crash", "died", "a running node", "the node refuses connections" },
  unresponsive = { "12.7", "hang", "hang", "an answer to a registration",
    "the node answered none for a minute" },
  crashed = { "12.8", "crash", "died", "exit code 0, or 75 after giving up",
    "the client ends with a signal, or with an exit code other than 0 and 75" },
  no_exit = { "12.8", "hang", "hang", "an exit or another fetch within 5 s",
    "the client neither exits nor fetches" },
  endless = { "12.8", "hang", "hang", "an exit after at most 10 fetches",
    "the client does not give up" },

  accepted = { "12.3", "unchecked-ack", "differs", "a refusal of the answer",
    "the client has the right file, though no answer was valid" },
  awaits_body = { "12.3", "unchecked-ack", "differs", "a closed connection",
    "the client keeps waiting after an ack that it must refuse" },
  offset_beyond = { "12.5", "resume-offset", "differs", "an offset within the bytes sent",
    "the client resumes beyond the bytes that it received" },
  offset_kept = { "12.5", "resume-offset", "differs", "a fetch from offset 0",
    "the client resumes after a refused offset, or with bytes that had a wrong hash" },

  no_binding = { "12.2", false, "differs", "a second MAC", "a request has no second MAC" },
  read_differently = { "4", false, "differs", "the reaction of Go's decoder to an unusual ack",
    "the client reads the ack differently" },
}) do
  faults.BY_NAME[name] =
    { section = row[1], rule = row[2] or nil, kind = row[3], expected = row[4], observed = row[5] }
end

--- Baselines of earlier versions have these faults under another `id` (fuzz) and other `rules` (conform).
---@type table<string, { id: string, rules: string[] }>
faults.FORMER = {
  accepted = { id = "puller/difference/5.4/accepted", rules = { "unverified-file", "time-limit" } },
  awaits_body = { id = "puller/time-limit/no-hang-up", rules = { "time-limit" } },
  unbounded = { id = "puller/time-limit/no-hang-up", rules = { "time-limit" } },
}

--- Returns the position of the fault's rank, from the worst. Differences follow the ranks, and no fault comes last.
---@param name? string
---@return integer
function faults.order(name)
  if not name then return math.maxinteger end
  local rule = rules.BY_NAME[faults.BY_NAME[name].rule]
  return rule and rule.order or #rules.RANKS + 1
end

--- Returns true if this is a fault that an overloaded host cannot cause, so that it needs no second trial.
---@param name? string
---@return boolean
function faults.is_certain(name)
  local fault = faults.BY_NAME[name]
  return name == "offset_beyond" or fault ~= nil and (fault.kind == "bytes" or fault.kind == "died")
end

return faults
