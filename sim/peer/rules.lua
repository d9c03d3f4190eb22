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
---@field text string what a node does that breaks the rule

---@type table<string, peer.Rule>
rules.BY_NAME = {}
for name, row in pairs({
  ["wrong-body"] = { "5.7", WRONG, "The node serves a wrong body." },
  ["wrong-ack"] = { "5.4", WRONG, "The node announces a wrong size, hash or offset." },
  ["invalid-offset"] = { "5.9", WRONG, "The node serves an offset outside the file." },
  ["unverified-file"] = { "8.1", WRONG, "The node served wrong bytes that it had fetched." },

  crash = { "6.3", UNAVAILABLE, "The node died." },
  hang = { "6.3", UNAVAILABLE, "The node hangs." },
  blocked = { "6.2", UNAVAILABLE, "Other connections block a request." },
  leak = { "6.4", UNAVAILABLE, "The node leaks resources." },
  ["valid-refused"] = { "5.4", UNAVAILABLE, "The node refuses a valid message." },
  ["frame-length"] = { "1.1", UNAVAILABLE, "The node reads a frame of an invalid length." },
  ["invalid-request"] = { "8", UNAVAILABLE, "The node sends a fetch that its peers must refuse." },
  ["time-limit"] = { "6.1", UNAVAILABLE, "The node does not keep a time limit." },

  forgery = { "8.1", SECURITY, "The node serves a request without a correct MAC." },
  ["second-mac"] = { "8.7", SECURITY, "The node serves a request with a wrong second MAC." },
  stale = { "8.2", SECURITY, "The node serves a request whose timestamp is over 300 s off." },
  replay = { "8.5", SECURITY, "The node accepts a nonce twice." },
  unregistered = { "5.8", SECURITY, "The node serves a path that is not in its manifest." },
  disclosure = { "7.5", SECURITY, "The node reveals too much to an unauthenticated peer." },

  ["refusal-code"] = { "7", HYGIENE, "The node refuses a fetch without the required code." },
  ["refusal-content"] = { "7.5", HYGIENE, "A refusal has a size, a hash or a body." },
  ["offset-at-end"] = { "5.9", HYGIENE, "The node serves an empty body at the end of a file." },
  ["frame-type"] = { "2.1", HYGIENE, "The node serves a frame that is not a fetch." },
  ["early-answer"] = { "1.2", HYGIENE, "The node serves an incomplete frame." },
  ["extra-answer"] = { "1.3", HYGIENE, "The node answers bytes that follow the request." },
  ["answer-mac"] = { "8.9", HYGIENE, "The node signs an answer wrongly." },
  ["resume-offset"] = { "7", HYGIENE, "The node resumes a fetch at a wrong offset." },
}) do
  rules.BY_NAME[name] =
    { section = row[1], order = row[2], rank = rules.RANKS[row[2]], text = row[3] }
end

return rules
