-- A reader misses a deletion and a rewrite. Then the other voters lose their Raft logs, so the reader can never learn
-- of either change, although a second reader holds the new version.
return {
  name = "no-leader-to-learn-from",
  cluster = { writers = 1, readers = 3 },
  limit = "1h",
  expect = { at_most = { never_visible = 2 } }, -- the deletion and the rewrite

  run = function(c)
    local paths = c:flush{ files = 2, bytes = "10KiB" }
    c:settle("1m")
    local behind, doomed = nil, { c:node("writer-1") }
    for _, node in ipairs(c:nodes{ role = "reader", votes = true }) do
      if behind == nil then behind = node else doomed[2] = node end
    end
    c.net:isolate(behind)
    c:delete(paths[1])
    doomed[1]:rewrite(paths[2])
    c:sleep("20s")
    for _, node in ipairs(doomed) do node:kill{} end
    for _, node in ipairs(doomed) do node:replace{ identity = "stable", volume = "lost" } end
    c.net:heal()
    c:sleep("30m")
    c:check(behind:sha256(paths[1]) ~= nil, "the reader has learned of the deletion: nothing is shown")
  end,
}
