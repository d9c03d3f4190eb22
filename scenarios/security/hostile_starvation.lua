-- Two hostile members announce bodies and send nothing. Each honest reader asks them first for the files that they
-- wrote, and two files are enough to block both its workers. In Arc a body has no deadline, so the honest writer's
-- later files are queued forever. In `current` a worker is free again after one timeout.
return {
  name = "security-hostile-starvation",
  about = "Two stalling members block all of a reader's workers for one timeout. In `arc` they stop "
    .. "replication permanently.",
  phase = 4,
  params = { timeout_s = 10 },
  cluster = function(params)
    return { writers = 3, readers = 2, config = { replication_pull_workers = 2,
      replication_fetch_timeout_ms = params.timeout_s * 1000, replication_retry_max_attempts = 1 } }
  end,
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local reader = c:node("reader-1")
    local liars = { c:node("writer-2"), c:node("writer-3") }
    local withheld = {}
    for row, liar in ipairs(liars) do
      liar:hostile{ kind = "stall" }
      withheld[row] = liar:flush{ files = 2 }
    end
    c:sleep("1s")
    for _, paths in ipairs(withheld) do
      for _, path in ipairs(paths) do c:check(not reader:has(path), "the hostile peers did not stall: " .. path .. " came at once") end
    end
    local paths = c:node("writer-1"):flush{ files = 20, every = "500ms" }
    c:sleep(6 * c.params.timeout_s)
    for _, path in ipairs(paths) do
      c:check(reader:has(path), "every worker waits for a hostile peer: " .. path .. " is missing after a minute")
    end
  end,
}
