-- A consensus message that one attacker has changed keeps its invalid MAC when a second attacker changes it again.
return {
  name = "regression-two-attackers-change-a-message",
  about = "Two attackers on one link cannot sign a consensus message.",
  closing = "short",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },

  run = function(c)
    local leader, follower = c:node("writer-1"), c:node("writer-2")
    for _ = 1, 2 do
      c:attacker{ on_path = { leader, follower } }:tamper{
        type = "AppendEntriesResult", fields = { sender_session = 1000 }, for_ = "300ms" }
    end
    c:sleep("10s")
    c:check(follower:up() and c:leader() ~= nil, "the leader believed the changed session")
  end,
}
