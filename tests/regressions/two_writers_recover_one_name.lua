-- Two writers without catch-up find different files of the same new name. The first is killed before it has registered
-- its file, and the second takes the name (behaviour.md 2).
return {
  name = "two-writers-recover-one-name",
  about = "A file that recovery finds without a barrier may lose its name to another writer.",
  cluster = { writers = 3, readers = 1, leader = "writer-1",
    config = { replication_catchup_enabled = false } },
  closing = "short",
  expect = { may_have_no_effect = { "a:drop" } },
  run = function(c)
    local first, second = c:node("writer-2"), c:node("writer-3")
    local path = "db/cpu/2026/01/01/00/found.parquet"
    first:put(path, 100)
    second:put(path, 200)
    first:remove("recovery:clean") -- The folder of an older version has no marker.
    second:remove("recovery:clean")
    local link = c:attacker{ on_path = { c:node("writer-1"), first } }
    link:drop{ type = "ForwardApply", from = first }
    first:restart()
    c:check(c:wait_event("flush-queued", { node = first }), "the first writer does not recover its file")
    first:kill()
    second:restart()
    c:wait(function() return #c:manifest() == 1 end)
    first:start()
    c:wait(function() return first:has(path) end)
    c:sleep("2s")
  end,
}
