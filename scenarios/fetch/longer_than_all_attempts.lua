-- A pull makes three attempts of a minute each. A file that needs four minutes cannot arrive in one pull, however
-- healthy its holders are. The next pull must keep the partial download, and must not switch to a holder that starts at
-- the first byte. Otherwise a node receives gigabytes every day for a file that it never completes, and is never ready.
-- The node's counters `resumed` and `body_bytes` show which is the case.
return {
  name = "fetch-longer-than-all-attempts",
  about = "A transfer takes longer than all attempts of one pull. The next pull resumes it, so the file "
    .. "arrives without starting over.",
  phase = 3,
  params = { size = "30MiB", bandwidth = "1200kbit/s" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  limit = "1h",

  run = function(c)
    c:flush{ files = 1, bytes = c.params.size }
    c:settle("10m")
    local fresh = c:add{ role = "reader" }
    for _, slow in ipairs{ c:node("reader-1"), c:node("writer-1") } do
      c.net:link(slow, fresh, { bandwidth = c.params.bandwidth })
    end
    local began = c:now()
    c:wait(function() return fresh:ready() end, "10m", "the new reader is ready")
    local stats = fresh:stats()
    c:metric("ready_after_s", c:now() - began)
    c:check(stats.failed > 0, "one pull was enough, so the run proves nothing")
    c:check(stats.body_bytes < 31 * 1024 * 1024, "received " .. stats.body_bytes .. " bytes for a file of 30 MiB")
  end,
}
