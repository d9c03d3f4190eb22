-- A compactor's host is lost with its disk. Before the merge is committed, no other node has the merged file, so the
-- sources must stay intact and the leftovers must be cleaned up automatically. After the commit the manifest lists only
-- the merged file, so another node must have it.
return {
  name = "compaction-compactor-lost",
  about = "The compactor is lost with its disk, before or after its merge is committed. No row is lost.",
  params = { files = 4, bytes = "400KiB", lost = "before" }, -- or "after"
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "rows-stay" },
  source = "Fixed in 27.01: the commit waits for a holder (internal/compaction/watcher_staged.go, "
    .. "applyStaged).",

  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    c.net:link(compactor, "all", { bandwidth = "1Mbit/s" }) -- 13 s for the merged file
    c:go(function() c:compact{ inputs = c.params.files, timeout = "1m" } end)
    if c.params.lost == "before" then
      c:sleep("6s")
    else
      c:wait(function() return #c:manifest() == 1 end, "2m", "the merge is committed")
    end
    compactor:kill()
    compactor:replace{ identity = "new", volume = "lost" }
    c.net:heal()
    c:sleep("12m")
    local left = c.params.lost == "before" and c.params.files or 1
    for _, node in ipairs(c:nodes{}) do
      c:check(node:query{}.complete, node.id .. " lacks rows")
      c:check(#node:files() == left, node.id .. " has " .. #node:files() .. " files instead of " .. left)
    end
  end,
}
