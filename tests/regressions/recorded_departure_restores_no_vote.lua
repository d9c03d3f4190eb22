-- A voter is allowed to leave, and its consensus messages that say so are lost. The leader records the departure in the
-- node table, while the voter's process is still ending and answers. If the leader took that change of the record for a
-- return of the voter, it would let a second voter leave, and be alone among three voters.
local TAKEN = "\5" -- wire.md 9

return {
  name = "recorded-departure-restores-no-vote",
  about = "A leader that records a voter's departure in the node table does not count on that voter again.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1", config = { health_check_interval = "1s" } },
  closing = "short",
  expect = { may_have_no_effect = { "a:drop" } },

  run = function(c)
    local leader, second, voter, reader = c:node("writer-1"), c:node("writer-2"), c:node("writer-3"), c:node("reader-1")
    local link = c:attacker{ on_path = { voter, leader } }
    local has_left, answer_count = false, 0
    link:drop{ type = "Leave", from = voter, match = function(fields)
      has_left = has_left or fields.data == TAKEN
      return fields.data == TAKEN
    end }
    link:drop{ type = "AppendEntriesResult", from = voter, match = function()
      answer_count = answer_count + 1
      return false
    end }
    -- The voter's stop waits a second for this leave notice, and the reader learns of the departure from the log.
    c.net:late(voter, reader, "2s")

    c:sleep("500ms") -- The leader records departures at its next health check.
    c:go(function() voter:stop() end)
    c:wait(function() return has_left and reader:members()[voter.id] == "leaving" end, "1s", "the departure is recorded")
    answer_count = 0
    c:wait(function() return answer_count > 0 end, "1s", "the departed voter answers again")
    voter:kill{ host = false }
    c:check(c:leader() == leader, "the leader has changed")
    second:stop()
    c:sleep("5s")
    c:check(c:leader() ~= nil, "the two remaining nodes have no leader")
  end,
}
