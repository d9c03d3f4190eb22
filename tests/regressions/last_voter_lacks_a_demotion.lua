-- With one voter, a leader that stops passes its vote on. The successor takes the vote from it, and loses power before it
-- has stored that entry. It needs a vote that the other node, by its longer log, no longer has.
return {
  name = "last-voter-lacks-a-demotion",
  about = "A voter is elected although only a former voter has the entry that demotes it.",
  cluster = { writers = 2, readers = 0, leader = "writer-1", voters = 1 },
  closing = "short",
  run = function(c)
    local former, successor = c:node("writer-1"), c:node("writer-2")
    successor:disk{ slow = "200ms" }
    c:go(function() former:stop() end)
    c:check(c:wait_event("leader-elected", { node = successor }), "the successor is not elected")
    c:sleep("300ms")
    successor:kill{ host = true }
    former:kill{ host = false }
    successor:start()
    former:start()
    c:sleep("10s")
    c:check(successor:ready(), "the cluster has no leader")
  end,
}
