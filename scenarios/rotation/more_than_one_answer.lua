-- The only node of a cluster is stopped as soon as two successors have joined, and loses its disk. Each successor lacks
-- more files than one answer can list, so the first answers cover only the start of the manifest. The stop has to last
-- until the last file is handed over, and no longer.
return {
  name = "rotation-more-than-one-answer",
  about = "A node hands over all its files to a peer that lacks more than a thousand of them.",
  params = { files = 1200 },
  cluster = function(p) return { writers = 1, readers = 0, files = { count = p.files, bytes = 100 } } end,
  network = { latency = "40ms" }, -- The transfers must outlast the 30 s that a stop waits for verification.
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local old, new = c:node("writer-1"), c:add{ role = "writer" }
    local other = c:add{ role = "writer" }
    c:wait(function() return old:members()[new.id] == "healthy" and old:members()[other.id] == "healthy" end, "10s",
      "the successors join")
    c:go(function() old:stop{ grace = "2m", volume = "lost" } end)
    c:wait(function() return new:stats().pulled == c.params.files end, "100s", "the successor gets every file")
    c:wait(function() return not old:up() end, "2s", "the shutdown ends after the handover")
  end,
}
