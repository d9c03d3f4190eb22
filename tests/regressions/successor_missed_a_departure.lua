-- A voter is allowed to leave, and one member receives none of its notices. The leader then stops too, and that member
-- succeeds it. The departed voter's process is still ending, so it answers the successor's request for a vote. If the
-- successor took that answer for a vote that stays, it would let the former leader leave, and be alone among three voters.
local TAKEN = "\5" -- wire.md 9

return {
  name = "successor-missed-a-departure",
  about = "A new leader that missed a voter's departure does not count on that voter, although it still answers.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1" },
  closing = "short",
  expect = { may_have_no_effect = { "a:drop" } },

  run = function(c)
    local leader, successor, voter = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local link = c:attacker{ on_path = { voter, successor } }
    local has_missed_departure, has_late_vote = false, false
    link:drop{ type = "LeaveNotify", from = voter }
    link:drop{ type = "Leave", from = voter, match = function(fields)
      local is_dropped = leader:up() and c:leader() == leader
      has_missed_departure = has_missed_departure or (is_dropped and fields.data == TAKEN)
      return is_dropped
    end }
    link:drop{ type = "RequestVoteResult", from = voter, match = function()
      has_late_vote = has_late_vote or c:leader() == successor
      return false
    end }
    c.net:link(voter, successor, { latency = "50ms" })
    c.net:late(voter, c:node("reader-1"), "2s") -- The voter's stop waits a second for this leave notice.

    c:go(function() voter:stop() end)
    c:wait(function() return has_missed_departure end, "1s", "the voter leaves without the successor's knowledge")
    c:go(function() leader:stop() end)
    c:wait(function() return has_late_vote end, "1s", "the departed voter answers the elected successor")
    c:wait(function() return not leader:up() and not voter:up() end, "20s", "both nodes have stopped")
    c:sleep("5s")
    c:check(c:leader() ~= nil, "the two remaining nodes have no leader")
  end,
}
