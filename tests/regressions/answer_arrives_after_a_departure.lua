-- A voter's messages to the leader are delayed. Leadership moves to a second node, which lets the voter leave, then stops
-- too, and hands leadership back. Only now does the first node receive an answer of the voter. If it took that answer
-- for a vote that stays, it would let the second node leave, and be alone among three voters.
return {
  name = "answer-arrives-after-a-departure",
  about = "A leader does not count on a departed voter whose answer from an earlier term arrives late.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1" },
  closing = "short",

  run = function(c)
    local first, second, voter = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    local link = c:attacker{ on_path = { voter, first } }
    for _, kind in ipairs{ "AppendEntriesResult", "Leave", "LeaveNotify" } do
      link:drop{ from = voter, type = kind }
    end
    local answer = link:capture{ from = voter, type = "AppendEntriesResult" }
    c:transfer_leader(second)
    voter:stop()
    link:stop()

    c:go(function() second:stop() end)
    c:check(c:wait_event("leader-elected", { node = first }), "leadership does not return to the first node")
    c:sleep("50ms")
    c:check(c:leader() == first and second:up() and not voter:up(), "the second node does not wait for permission")
    link:replay(answer)
    c:wait(function() return not second:up() end, "20s", "the second node has stopped")
    c:sleep("5s")
    c:check(c:leader() ~= nil, "the two remaining nodes have no leader")
  end,
}
