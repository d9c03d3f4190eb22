-- A writer returns at a new address, and cannot reach its only seed address. It still follows the
-- leader and takes writes, but peers cannot fetch them until its join has recorded that address.
return {
  name = "moved-without-a-seed",
  about = "A member whose seed addresses are silent joins through the leader that it follows.",
  cluster = { writers = 3, readers = 1, leader = "writer-1", seeds = { "writer-2" } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-3")
    c:node("writer-2"):kill()
    writer:replace{ identity = "stable", volume = "keep" }
    c:wait(function() return writer:ready() end, "1m", "the writer is ready")
    local path = writer:flush{ bytes = 100 }[1]
    c:wait(function() return c:node("writer-1"):has(path) end, "30s", "the file is copied")
  end,
}
