-- One holder is healthy and never times out, but sends slowly. A new reader has to try it to find that out, and then
-- abandons the download. It tries again from time to time, so it uses the holder once that has recovered.
return {
  name = "catchup-slow-holder",
  about = "A refill avoids a holder that is slow but alive, even the origin, and uses it again \z
    after its recovery.",
  params = { slow = "writer-1", bandwidth = "100KiB/s", files = 600, kib = 1024 },
  cluster = function(p)
    return { writers = 1, readers = 2, files = { count = p.files, bytes = p.kib << 10 } }
  end,
  network = { bandwidth = "10MiB/s" },
  closing = "short",
  limit = "1h",

  run = function(c)
    local p, served = c.params, 0
    local slow, fresh = c:node(p.slow), c:add{ role = "reader" }
    c.net:link(slow, fresh, { bandwidth = p.bandwidth })
    c:go(function()
      while true do
        if c:wait_event("serve-begin", { node = slow }) then served = served + 1 end
      end
    end)
    local function pulled(count)
      c:wait(function() return fresh:stats().pulled >= count end, "50m", "the refill advances")
    end

    pulled(p.files // 2)
    local served_slowly = served
    c:check(served_slowly <= p.files // 50 + 1,
      ("the slow holder was asked for %d files"):format(served_slowly))
    c.net:link(slow, fresh, {})
    pulled(p.files)
    c:check(served - served_slowly >= 5, "the holder is still avoided after its recovery")
    c:metric("refill, s", c:now())
    c:check(c:now() < 1.25 * p.files * p.kib / 10240, ("the refill took %.0f s"):format(c:now()))
  end,
}
