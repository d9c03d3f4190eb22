-- The compactor's disk has no space for a merge's output in addition to its sources. A smaller merge fits.
return {
  name = "no-room-on-the-compactor",
  cluster = { writers = 1, compactors = 1, readers = 1, capacities = { ["compactor-1"] = "1MiB" } },
  closing = "short",

  run = function(c)
    c:flush{ files = 6, bytes = "100KiB" }
    c:settle("1m")
    local output, why = c:compact{ inputs = 6 }
    c:check(output == nil and why == "no space left", "the merge has not failed for lack of space")
    c:check(c:compact{ inputs = 3 } ~= nil, "the smaller merge has failed")
  end,
}
