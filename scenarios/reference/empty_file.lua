-- A writer flushes an empty file. Arc's offset check requires 0 <= offset < size, so even offset 0 of an empty
-- file fails it, and no node can pull the file. Queries on those nodes miss a file that is registered and
-- intact. (Phases 2 and 3 serve it.)
return {
  name = "reference-empty-file",
  about = "Arc registers an empty file but cannot serve it, so no reader gets it. `current` treats it like "
    .. "any other file.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["arc.."] = "converges" },
  source = "Stays in 27.01: coordinator.go, handleFetchFile.",

  run = function(c)
    local path = c:flush{ files = 1, bytes = 0 }[1]
    c:flush{ files = 1 }
    c:sleep("30s")
    c:sometimes("empty-file-pulled", c:node("reader-1"):has(path))
  end,
}
