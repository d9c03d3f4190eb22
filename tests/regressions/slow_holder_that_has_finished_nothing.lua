-- The first two downloads from the fast holder end after 3 s, while the two from the slow one need 20 s.
return {
  name = "slow-holder-that-has-finished-nothing",
  about = "A running download that is slow keeps new downloads away from its peer.",
  cluster = { writers = 1, readers = 1, files = { count = 8, bytes = "2MiB" } },
  closing = "short",
  run = function(c)
    local fresh = c:add{ role = "reader" }
    c.net:link("writer-1", fresh, { bandwidth = "1400KiB/s" })
    c.net:link("reader-1", fresh, { bandwidth = "200KiB/s" })
    c:wait(function() return fresh:ready() end, "2m", "the new reader is ready")
    c:check(c:now() < 25, ("the refill took %.0f s"):format(c:now()))
  end,
}
