-- The rules that a node can break on the wire. Each has its section of wire.md, and the rank of its effect.
-- The names are part of the ids in baselines, so they must not change.
local rules = {}

--- The names and the order are those of enum sim_rank, worst first.
rules.RANKS = { "data lost", "wrong results", "unavailable", "security", "protocol hygiene" }
local WRONG, UNAVAILABLE, SECURITY, HYGIENE = 2, 3, 4, 5

---@class peer.Rule
---@field section string of wire.md
---@field rank string
---@field order integer the index of the rank
---@field text string what a node or a client does that breaks the rule, without the subject

---@type table<string, peer.Rule>
rules.BY_NAME = {}
for name, row in pairs({
  ["wrong-body"] = { "5.7", WRONG, "serves a wrong body." },
  ["wrong-ack"] = { "5.4", WRONG, "announces a wrong size, hash or offset." },
  ["invalid-offset"] = { "5.9", WRONG, "serves an offset outside the file." },
  ["unverified-file"] = { "12.1", WRONG, "publishes a file that it has not verified." },
  ["false-success"] = { "12.8", WRONG, "reports success without the file." },

  crash = { "6.3", UNAVAILABLE, "died." },
  hang = { "6.3", UNAVAILABLE, "hangs." },
  blocked = { "6.2", UNAVAILABLE, "lets other connections block a request." },
  leak = { "6.4", UNAVAILABLE, "leaks resources." },
  ["valid-refused"] = { "5.4", UNAVAILABLE, "refuses a valid message." },
  ["frame-length"] = { "1.1", UNAVAILABLE, "reads a frame of an invalid length." },
  ["invalid-request"] = { "12.2", UNAVAILABLE, "sends a fetch that its peers must refuse." },
  ["time-limit"] = { "6.1", UNAVAILABLE, "does not keep a time limit." },
  unbounded = { "12.7", UNAVAILABLE, "lets a peer decide how much it reads or holds." },

  forgery = { "8.1", SECURITY, "serves a request without a correct MAC." },
  ["second-mac"] = { "8.7", SECURITY, "serves a request with a wrong second MAC." },
  stale = { "8.2", SECURITY, "serves a request whose timestamp is over 300 s off." },
  replay = { "8.5", SECURITY, "accepts a nonce twice." },
  unregistered = { "5.8", SECURITY, "serves a path that is not in its manifest." },
  disclosure = { "7.5", SECURITY, "reveals too much to an unauthenticated peer." },

  ["refusal-code"] = { "7", HYGIENE, "refuses a fetch without the required code." },
  ["refusal-content"] = { "7.5", HYGIENE, "sends a refusal with a size, a hash or a body." },
  ["offset-at-end"] = { "5.9", HYGIENE, "serves an empty body at the end of a file." },
  ["frame-type"] = { "2.1", HYGIENE, "serves a frame that is not a fetch." },
  ["early-answer"] = { "1.2", HYGIENE, "serves an incomplete frame." },
  ["extra-answer"] = { "1.3", HYGIENE, "answers bytes that follow the request." },
  ["answer-mac"] = { "8.9", HYGIENE, "signs an answer wrongly." },
  ["unchecked-ack"] = { "12.3", HYGIENE, "does not check an ack." },
  ["resume-offset"] = { "12.5", HYGIENE, "resumes a fetch at a wrong offset." },
}) do
  rules.BY_NAME[name] =
    { section = row[1], order = row[2], rank = rules.RANKS[row[2]], text = row[3] }
end

return rules
