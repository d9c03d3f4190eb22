-- An operator allows 300 attempts: enough to overflow a doubling backoff in 64 bits, and a counter of one
-- byte. The only running holder cannot read its disk, so a pull uses all attempts, half a minute apart. The
-- next pull finds a holder that joined after it began. A third pull resumes a hundred times over a slow link.
-- A finished attempt must not leak memory.

-- The nonce caches reach their steady size after WARM_S. Then allocations vary randomly by less than SWING.
local WARM_S, SWING = 1200, 30

local function keeps_nothing(c, seconds)
  local warm_s = math.min(WARM_S, seconds)
  c:sleep(warm_s)
  local before = c:allocations()
  c:sleep(seconds - warm_s)
  local grown = c:allocations() - before
  c:metric("blocks kept", grown)
  c:check(grown < SWING, "the nodes hold " .. grown .. " more memory blocks than before these attempts")
end

return {
  name = "fetch-many-attempts",
  about = "A pull makes hundreds of attempts. It keeps its backoff and count, finds new peers, leaks no memory, and fetches no byte twice.",
  phase = 3,
  params = { attempts = 300 },
  cluster = function(params)
    return { writers = 1, readers = 2, consensus = "ideal",
      config = { replication_retry_max_attempts = params.attempts, replication_pull_workers = 1,
        replication_fetch_timeout_ms = 2000, health_check_interval = "60s" } }
  end,
  closing = "short",
  limit = "24h",

  run = function(c)
    local writer, reader, holder = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    reader:stop{}
    local path = writer:flush{}[1]
    c:settle("1m")
    holder:stop{}
    writer:disk{ read_error = 1 }

    local pauses_s = 0
    for attempt = 1, c.params.attempts - 1 do pauses_s = pauses_s + math.min(0.5 * 2 ^ (attempt - 1), 30) end
    reader:start{}
    keeps_nothing(c, pauses_s - 1)
    c:check(reader:stats().failed == 0, "the pull gave up before its attempts were used")
    c:wait(function() return reader:stats().failed == 1 end, "30s", "the pull fails after its last attempt")

    c:sleep("10m")
    holder:replace{ identity = "new", volume = "keep" }
    c:wait(function() return reader:has(path) end, "90s", "the pull gets the file from a holder that joined later")
    writer:disk{}
    c:settle("5m")

    local before = reader:stats()
    c.net:link("all", reader, { bandwidth = "20kB/s" })
    path = writer:flush{ bytes = "4MB" }[1]
    keeps_nothing(c, 2900)
    c:wait(function() return reader:has(path) end, "2h", "the file arrives over the slow link")
    local stats = reader:stats()
    c:check(stats.resumed - before.resumed > 64, "it was resumed " .. stats.resumed .. " times only, so the run proves nothing")
    c:check(stats.body_bytes - before.body_bytes == 4000000, "bytes were fetched twice")
  end,
}
