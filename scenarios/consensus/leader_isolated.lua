-- The leader, which is also the writer, is isolated in the middle of its flushes. It keeps storing files that
-- cannot be registered, and the others elect a new leader. When the partition heals, the uncommitted registrations
-- must be proposed again to the new leader: a file that is on disk but not in the manifest is invisible to every
-- query, and its loss would go unnoticed.
return {
  name = "consensus-leader-isolated",
  about = "The leader is cut off while it flushes files. It loses leadership, and all its files are registered after the partition heals.",
  phase = 3,
  params = { files = 40, bytes = "64KiB", cut = "15s" },
  cluster = { writers = 2, readers = 3 },
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local old = c:leader()
    local paths
    c:go(function() paths = old:flush{ files = c.params.files, bytes = c.params.bytes, every = "250ms" } end)
    c:sleep("2s..4s")
    c.net:isolate(old, { for_ = c.params.cut })
    c:wait(function() return c:leader() and c:leader() ~= old end, "10s", "the majority elects another leader")
    c:sleep("1s")
    c:sometimes("files were stored without a leader", #old:files() > #c:manifest())
    c:wait(function() return paths ~= nil end, "1m", "the flush ends")
    c:settle("2m")
    local is_registered = {}
    for _, row in ipairs(c:manifest()) do is_registered[row.path] = true end
    for _, path in ipairs(paths) do c:check(is_registered[path], path .. " was flushed but is not in the manifest") end
  end,
}
