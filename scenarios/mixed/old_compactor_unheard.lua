-- A compactor of Arc registers its output first. If it gets no answer, it sends the same registration again, together
-- with the deletion of the sources. A leader that checks only the output would drop that batch as a duplicate: sources
-- and output would both stay, and queries would count every row twice.
return {
  name = "mixed-old-compactor-unheard",
  about = "An `arc` compactor resends a registration in a batch with further commands. The `current` leader applies the batch instead of dropping it as a duplicate.",
  params = { inputs = 10 },
  cluster = { writers = 1, readers = 1, compactors = 1, releases = { ["compactor-1"] = "arc" } },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local writer, compactor = c:node("writer-1"), c:node("compactor-1")
    c:flush{ files = 2, bytes = "1KiB", measurement = "before" }
    c:settle("1m")
    c:compact{ inputs = 2 } -- opens the connection
    local sources = c:flush{ files = c.params.inputs, bytes = "10KiB" }
    c:settle("1m")
    local function count_removed()
      local count = 0
      for _, path in ipairs(sources) do count = count + (compactor:has(path) and 0 or 1) end
      return count
    end
    compactor:disk{ slow = "300ms" }
    c:go(function() c:compact{ inputs = c.params.inputs, timeout = "2m" } end)
    c:wait(function() return count_removed() > 0 end, "1m", "the compactor removes its sources")
    c.net:partition(writer, compactor, { oneway = true, for_ = "7s" })
    c:sleep("2m")

    local registered = {}
    for _, file in ipairs(c:manifest()) do registered[file.path] = true end
    for _, path in ipairs(sources) do c:check(not registered[path], path .. " is still registered after the merge") end
  end,
}
