-- A writer is cut off and rewrites the same files several times, as a repeated compaction does. Each version is stored
-- and waits to be registered. An earlier version is superseded and its content is gone: if it were registered anyway,
-- above all after the last one, the manifest would list content that no node has.
return {
  name = "consensus-rewritten-while-cut-off",
  about = "An isolated writer rewrites its files several times. After it reconnects, the manifest and all "
    .. "nodes have the last versions.",
  phase = 3,
  params = { files = 3 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "registers-all" },

  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    local paths = writer:flush{ files = c.params.files, bytes = "20KiB" }
    c:settle("1m")
    local before = #c:manifest()
    c.net:isolate(writer)
    for round = 1, 3 do
      for _, path in ipairs(paths) do writer:rewrite(path, { bytes = 1000 * round }) end
      c:sleep("2s")
    end
    for _, path in ipairs(paths) do
      c:check(reader:sha256(path) ~= writer:sha256(path), "a rewrite left the isolated writer")
    end
    c.net:heal()
    c:settle("3m")
    c:check(#c:manifest() == before, "the number of files in the manifest has changed")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.sha256 == writer:sha256(entry.path), "the manifest names a version that is gone")
    end
    for _, node in ipairs(c:nodes{}) do
      for _, path in ipairs(paths) do
        c:check(node:sha256(path) == writer:sha256(path), node.id .. " has another version of " .. path)
      end
    end
  end,
}
