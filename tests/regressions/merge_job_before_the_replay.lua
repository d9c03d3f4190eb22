-- A merge is in force, but its compactor is killed before it removes the completion file. The compactor has no
-- catch-up, and starts without a leader, so its manifest lacks the merge. Meanwhile the other copies are lost.
return {
  name = "merge-job-before-the-replay",
  about = "A compactor gives up no job of an earlier process before it has replayed its log.",
  cluster = { writers = 2, readers = 0, compactors = 1, leader = "writer-1", config = {
    replication_catchup_enabled = false,
  } },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("merge-complete", { node = compactor })
    c:check(output, "the merge does not complete")
    compactor:kill()
    c:sleep("2s")
    for _, name in ipairs{ "writer-1", "writer-2" } do c:node(name):remove(output) end
    c.net:isolate(compactor)
    compactor:start()
    c:sleep("5s")
    c.net:heal()
    c:sleep("15s")
    c:check(compactor:sha256(output) ~= nil, "the merged file is removed")
  end,
}
