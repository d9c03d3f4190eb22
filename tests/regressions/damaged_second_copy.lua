-- A full reader may remove the source of a merge at once only if two peers have the merged file.
-- One of those copies is damaged.
return {
  name = "regression-damaged-second-copy",
  about = "A node verifies both copies on which it relies to make room.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local source = c:flush{ bytes = 4096 }[1]
    c:settle()
    reader:disk{ free = 2000 }
    c.net:isolate(reader)
    local merged = assert(c:compact{ inputs = 1 })
    c:sleep("2s")
    assert(c:writers()[c.seed % 2 + 1]:corrupt(merged))
    c.net:heal()
    c:wait(function() return not reader:has(source) end, "10m")
    c:check(c:node("writer-1"):sha256(merged) == c:node("writer-2"):sha256(merged),
      "the source is gone although only one copy of the merged file is intact")
  end,
}
