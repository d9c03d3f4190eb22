-- Files are damaged while a node is down: one has a flipped byte, one is truncated, one is zeroed, one has another
-- file's content; all but one keep their size. A startup check of names or sizes would count them as present and serve
-- queries from them. So the node hashes its files at startup, pulls the damaged ones again, and then is ready.
return {
  name = "storage-corrupt-at-start",
  about = "Files are damaged while a node is down. It detects them by their hashes at startup, and replaces them before it is ready.",
  phase = 4,
  params = { files = 12 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "intact-bytes", phase3 = "intact-bytes", phase2 = "intact-bytes" },

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = "64KiB" }
    c:settle("1m")
    for _, node in ipairs{ c:node("reader-1"), c:node("writer-1") } do
      node:stop{}
      for row, kind in ipairs{ "flip", "truncate", "zero", "swap" } do
        node:corrupt(paths[row], { kind = kind })
        c:check(not node:has(paths[row]), kind .. " left the file intact, so the run proves nothing")
      end
      node:remove(paths[5])
      local before = node:stats().body_bytes
      node:start{}
      c:wait(function() return node:ready() end, "2m", node.id .. " is ready")
      for row = 1, #paths do c:check(node:has(paths[row]), node.id .. " is ready with a damaged " .. paths[row]) end
      c:check(node:stats().body_bytes - before <= 6 * 65536, node.id .. " fetched more than was damaged")
      c:settle("1m")
    end
  end,
}
