-- One measurement is named "cpu..load", and another "cpu_load". Arc's store keeps both in one folder, so a query of
-- either reads the rows of both.
return {
  name = "reference-one-folder-for-two",
  about = "In Arc before 26.09.2, two measurements can map to one folder, so queries mix their rows.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "path-confined", phase3 = "path-confined", phase2 = "path-confined" },

  run = function(c)
    c:flush{ files = 2, measurement = "cpu..load" }
    c:flush{ files = 2, measurement = "cpu_load" }
    c:sleep("30s")
  end,
}
