-- A reader's configuration has the role "raeder". Arc treats that as standalone, which may do everything: the node
-- starts, and can delete files from the manifest. It should refuse to start.
return {
  name = "reference-misspelt-role",
  about = "In `arc` a node whose configuration misspells its role starts all the same, and may then change the manifest.",
  params = {},
  cluster = { writers = 1, readers = 2, configs = { ["reader-2"] = { role = "raeder" } } },
  closing = "short",
  breaks = { arc = "scenario-check", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    c:settle("1m")
    c:check(not c:node("reader-2"):up(), "a node with an unknown role runs")
  end,
}
