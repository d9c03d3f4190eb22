-- One writer registers a file from the folder of an older version, while another's flush of that name is damaged. The
-- second writer compares only the size of its file with that entry, so it cannot notice the damage.
return {
  name = "damaged-flush-meets-a-recovered-entry",
  about = "Damage stays exempt while a node only looks for an entry that no flush made.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local first, second = c:node("writer-2"), c:node("writer-3")
    local path = "db/cpu/2026/04/11/16/shared.parquet"
    first:kill{ host = false }
    first:put(path, 100)
    first:remove("recovery:clean") -- The folder of an older version has no marker.
    local link = c:attacker{ on_path = { c:node("writer-1"), second } }
    link:drop{ type = "ForwardApply", from = second }
    second:flush{ path = path, bytes = 200 }
    second:corrupt(path)
    c:sleep("1s")
    first:start()
    c:wait(function() return #c:manifest() == 1 end, "1m", "the first file is registered")
    c:sleep("100ms")
    link:stop()
    c:sleep("10s")
  end,
}
