-- The removal of a silent node's record may commit just after that node has joined again.
return {
  name = "record-of-a-running-node-is-removed",
  about = "A node whose record is removed joins again within a health interval.",
  cluster = { writers = 3, readers = 1, voters = 3, config = { health_check_interval = 1 } },
  closing = "short",
  run = function(c)
    local leader = c:node("writer-1")
    for _ = 1, 3 do
      leader:propose{ type = "RemoveNode", node_id = "reader-1" }
      c:sleep("1500ms")
      c:check(leader:members()["reader-1"] == "healthy", "the reader has not joined again")
    end
  end,
}
