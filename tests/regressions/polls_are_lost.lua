-- An answer to a heartbeat may have been delayed, so only the answer to a poll proves that a voter still runs.
local POLL = 6 -- protocol/raft/aux_message.h

---@type replisim.Scenario
return {
  name = "polls-are-lost",
  about = "A leader repeats lost polls, and lets a voter leave only after one is answered.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local stopping = c:node("writer-2")
    c:attacker{ on_path = "all" }:drop{ type = "ReadIndex", for_ = "3s", match = function(fields)
      return fields.data:byte() == POLL
    end }
    stopping:stop()
    c:check(c:now() >= 3, "the voter has left although no poll was answered")
    c:check(c:now() < 6, "the leader has not repeated its poll")
    stopping:start()
  end,
}
