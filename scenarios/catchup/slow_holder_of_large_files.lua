-- The refill has few files, so it lasts as long as its slowest download. That one would need 40 s, which is within the
-- fetch timeout. The reader abandons it once another holder has proved much faster.
return {
  name = "catchup-slow-holder-of-large-files",
  about = "A download from a slow holder moves to a fast one, so it does not delay readiness.",
  params = { slow = "reader-1" },
  cluster = { writers = 1, readers = 2, files = { count = 8, bytes = "8MiB" } },
  network = { bandwidth = "10MiB/s" },
  closing = "short",

  run = function(c)
    local fresh = c:add{ role = "reader" }
    c.net:link(c.params.slow, fresh, { bandwidth = "200KiB/s" })
    c:wait(function() return fresh:ready() end, "5m", "the new reader is ready")
    c:check(c:now() < 15, ("the refill took %.0f s"):format(c:now()))
    c:check(fresh:stats().body_bytes > 64 << 20, "the slow holder was never asked")
  end,
}
