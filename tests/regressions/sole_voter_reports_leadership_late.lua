-- A sole voter leads as soon as its hold ends, but its slow disk delays the tick at which it reports that. Writers
-- connect in between.
return {
  name = "sole-voter-reports-leadership-late",
  about = "no-replay counts a leadership from the first command that the leader judges.",
  cluster = { writers = 3, readers = 0, voters = 1,
    config = { replication_catchup_enabled = false } },
  network = { latency = "2ms..30ms" },
  closing = "short",
  run = function(c)
    local leader = c:node("writer-1")
    leader:disk{ slow = "150ms" }
    for _ = 1, 4 do
      leader:kill()
      for number = 2, 3 do c:node("writer-" .. number):flush{ files = 3, bytes = 1 } end
      c:sleep("4s")
      leader:start()
      c:sleep("4s")
    end
    leader:disk{}
  end,
}
