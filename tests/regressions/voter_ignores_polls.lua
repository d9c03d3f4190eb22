-- A voter of an older version does not answer the poll with which a leader makes sure that it runs.
local POLL = 6 -- protocol/raft/aux_message.h

---@type replisim.Scenario
return {
  name = "voter-ignores-polls",
  about = "A leader accepts a later answer to its heartbeats from a voter that ignores polls.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local stopping, was_polled = c:node("writer-2"), false
    c:attacker{ on_path = "all" }:drop{ type = "ReadIndex", match = function(fields)
      local is_poll = fields.data:byte() == POLL
      was_polled = was_polled or is_poll
      return is_poll
    end }
    stopping:stop()
    c:check(was_polled, "the leader has sent no poll")
    c:check(c:now() < 1, "the stop has waited for an answer to the poll")
    stopping:start()
  end,
}
