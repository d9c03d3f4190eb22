-- A writer loses one of its own files from its disk; a reader has a copy. In Arc a node never pulls a file that it
-- wrote itself: the writer reports ready, and its queries miss the file forever.
return {
  name = "reference-own-file-lost",
  about = "In Arc before 26.09.2, a node never fetches a lost file that it wrote itself. `current` fetches "
    .. "every missing file.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges", phase2 = "converges" },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    writer:stop{}
    c:sleep(1)
    writer:remove(paths[2])
    c:sleep(1)
    writer:start{}
    c:sleep("2m")
  end,
}
