-- A clean-up job with a wrong path removes half of a running node's files. No process restarts, no query needs them,
-- and the daily scrub is hours away. A listing is cheap, so the node compares the names on its disk with the manifest
-- every few minutes. It reads no contents for that, and pulls only the missing files.
return {
  name = "storage-vanished-unnoticed",
  about = "Files that other programs remove from the disk of a running node are pulled again within ten minutes.",
  params = { files = 30, bytes = 20000 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "1h",
  breaks = { arc = "scenario-check", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    local p = c.params
    local paths = c:flush{ files = p.files, bytes = p.bytes }
    c:settle("1m")
    c:sleep("7m")
    for _, node in ipairs{ c:node("reader-1"), c:node("writer-1") } do
      local before = node:stats().body_bytes
      for row = 1, p.files, 2 do node:remove(paths[row]) end
      c:sleep("10m")
      for _, path in ipairs(paths) do c:check(node:has(path), node.id .. ": " .. path .. " is missing after ten minutes") end
      c:check(node:ready(), node.id .. " is not ready any more")
      c:check(node:stats().body_bytes - before == p.files / 2 * p.bytes, node.id .. " fetched more than was gone")
    end
  end,
}
