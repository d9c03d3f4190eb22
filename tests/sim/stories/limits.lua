-- Runs flushes, rewrites, merges, deletions, a catch-up and a stop with one limit, or all, at the minimum.
return {
  name = "limits",
  params = { only = "all" },
  closing = "short",
  expect = { lost = 0 },
  cluster = function(params)
    local limits = {}
    for _, list in ipairs{ "limits", "time_limits" } do
      for _, limit in ipairs(require("replisim.tables")[list]) do
        local is_lowered = params.only == "all" or params.only == limit.name
        limits[limit.name] = is_lowered and limit.min or nil
      end
    end
    return { writers = 2, compactors = 1, readers = 1, limits = limits }
  end,

  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    local paths = writer:flush{ files = 12, bytes = "1KiB" }
    c:settle()
    c:compact{ inputs = 4 }
    c:settle()
    c.net:isolate(writer, { for_ = "3s" })
    for _ = 1, 3 do writer:rewrite(paths[12]) end
    c:settle()
    for index = 5, 11 do c:delete(paths[index]) end
    reader:replace{ volume = "lost" }
    c:settle()
    c.net:link(writer, "all", { bandwidth = "100kB/s" })
    writer:flush{ files = 4, bytes = "100KiB" }
    writer:stop()
    writer:start()
    c:settle()
    -- A query that misses a file makes the node list its disk, page by page.
    writer:remove(paths[12])
    writer:query()
    c:settle()
  end,
}
