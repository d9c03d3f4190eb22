-- A writer is pulling a large file when it rewrites that file. Until the new version is registered, the manifest still
-- lists the old one. A pull that followed the manifest alone would overwrite the new content just before all nodes
-- start to fetch it, and then no node would have it.
return {
  name = "rewrite-during-pull",
  about = "A node rewrites a file while it is fetching the previous version. The pull does not overwrite "
    .. "the new content.",
  phase = 3,
  params = { rounds = 4 },
  network = { bandwidth = "20Mbit/s" },
  cluster = { writers = 2, readers = 2 },

  run = function(c)
    local first, second = c:node("writer-1"), c:node("writer-2")
    local leader = c:node("reader-1")
    c:transfer_leader(leader)
    for round = 1, c.params.rounds do
      local path = first:flush{ files = 1, bytes = "4MiB" }[1]
      c:wait(function() return #c:manifest() == round end, "20s", "the file is registered")
      c:sleep("100ms..1s")
      c.net:partition(second, leader) -- the pull gets its bytes, the registration does not get out
      c:go(function() second:rewrite(path, { bytes = "1KiB" }) end)
      c:check(c:wait_event("flush-queued", { node = second }), "the rewrite is not stored")
      local new, before = second:sha256(path), second:stats()
      c:wait(function()
        local now = second:stats()
        return now.obsolete + now.pulled > before.obsolete + before.pulled
      end, "20s", "the pull has ended")
      c.net:heal()
      c:settle("5m")
      for _, node in ipairs(c:nodes{}) do
        c:check(node:sha256(path) == new, node.id .. " has the wrong content in round " .. round)
      end
    end
  end,
}
