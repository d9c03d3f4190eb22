-- A stale reader removes the output of a failed merge, which its queries never read. It is ready again while it lacks
-- one of the sources, for less than max_staleness.
return {
  name = "stale-node-removes-an-output",
  about = "Removing a merge output that was never in force costs no rows.",
  cluster = { writers = 1, readers = 1, config = { max_staleness = 10 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local folder = "db/cpu/2026/04/11/16/"
    local overdue, missing = folder .. "overdue.parquet", folder .. "missing.parquet"
    c:attacker{ on_path = { writer, reader } }:drop{
      type = "FetchFile",
      match = function(fields) return fields.path == overdue or fields.path == missing end,
    }
    c:flush{ path = overdue, bytes = 100 }
    c:sleep("11s")
    c:flush{ path = missing, bytes = 100 }
    local changed = c:flush{ bytes = 100 }[1]
    c:sleep("100ms")
    c:go(function() c:compact{ inputs = 3 } end)
    local _, output = c:wait_event("download-published", { node = reader })
    c:check(output, "the reader does not fetch the output")
    c:delete(changed)
    c:wait(function() return not reader:has(output) end, "5s", "the output is removed")
    c:check(not reader:ready(), "the reader is not stale")
    c:delete(overdue)
    c:wait(function() return reader:ready() end, "1s", "the reader is ready again")
  end,
}
