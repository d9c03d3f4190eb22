-- A writer sends a large file over a slow link, which takes minutes. Other traffic on that link has its own connections
-- and gets its share of the bandwidth: a small file arrives, a registration is committed and a new pod joins within
-- seconds, without waiting for the large file.
return {
  name = "fetch-small-beside-large",
  about = "Small files, registrations and joins do not wait behind a large file on a slow link.",
  params = { large = "4MiB", small = "10KiB", bandwidth = "1Mbit/s", within = 4 },
  cluster = { writers = 2, readers = 2, leader = "writer-1" },
  network = function(p) return { bandwidth = p.bandwidth } end,

  run = function(c)
    local busy, other, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    local large = busy:flush{ bytes = c.params.large }[1]
    c:sleep("5s")

    local function quickly(what, holds)
      local began = c:now()
      c:wait(holds, "1m", what)
      c:metric(what .. ", s", c:now() - began)
      c:check(c:now() - began < c.params.within, ("%s takes %.1f s"):format(what, c:now() - began))
      c:check(not reader:has(large), "the large file arrived too early to test " .. what)
    end
    local small = busy:flush{ bytes = c.params.small }[1]
    quickly("a small file", function() return reader:has(small) end)
    other:flush{ bytes = c.params.small }
    quickly("a registration by way of the busy node", function() return #c:manifest() == 3 end)
    local fresh = c:add{ role = "reader" }
    quickly("a join", function() return fresh:has(small) end)
    c:settle("10m")
  end,
}
