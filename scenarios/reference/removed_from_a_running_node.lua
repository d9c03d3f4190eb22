-- Two files vanish from the disk of a running reader, removed by a clean-up script or by mistake. The reader stays
-- ready and its manifest lists them, but its queries miss their rows until it is restarted.
return {
  name = "reference-removed-from-a-running-node",
  about = "Arc before 26.09.2 never notices that files were removed from a running node's disk. `current` "
    .. "fetches them again within minutes.",
  params = { hours = 1 },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  limit = "4h",
  breaks = { arc = "stays-complete", phase3 = "stays-complete", phase2 = "stays-complete" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 4 }
    c:settle("1m")
    reader:remove(paths[1])
    reader:remove(paths[3])
    c:sleep(c.params.hours * 3600)
  end,
}
