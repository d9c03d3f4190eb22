-- Two successors lack only a few hundred files, but their paths together are longer than a frame. They must cut their
-- answers short, and the stopping node must not conclude that they have the files that were cut off.
return {
  name = "rotation-long-names-handed-over",
  about = "A stopping node hands over all its files, although their paths do not fit into one message.",
  params = { files = 400 },
  cluster = { writers = 1, readers = 0 },
  network = { latency = "120ms" }, -- The transfers must outlast the 30 s that a stop waits for verification.
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local old, folder = c:node("writer-1"), ("x"):rep(199) .. "/"
    for i = 1, c.params.files do old:flush{ path = folder:rep(20) .. i .. ".parquet", bytes = 100 } end
    c:settle("1m")
    local new, other = c:add{ role = "writer" }, c:add{ role = "writer" }
    c:wait(function() return old:members()[new.id] == "healthy" and old:members()[other.id] == "healthy" end, "10s",
      "the successors join")
    old:stop{ grace = "2m", volume = "lost" }
    c:wait(function() return new:holds_all() end, "1m", "the successor has all files")
  end,
}
