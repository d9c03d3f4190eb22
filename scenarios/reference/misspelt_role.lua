-- A reader's configuration has the role "raeder". Arc treats that as standalone, which may do everything: the node
-- starts, and can delete files from the manifest. It should refuse to start.
return {
  name = "reference-misspelt-role",
  about = "In `arc`, a node with a misspelled role starts anyway, and may change the manifest. `current` refuses to start.",
  params = {},
  cluster = { writers = 1, readers = 2, configs = { ["reader-2"] = { role = "raeder" } } },
  closing = "short",
  breaks = { arc = "scenario-check", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    c:settle("1m")
    c:check(not c:node("reader-2"):up(), "a node with an unknown role runs")
  end,
}
