-- A firewall rule drops all new connections to the primary writer and to the active compactor. Their own connections
-- work, so their heartbeats and registrations arrive, but nobody can fetch their files. With `max_staleness` those
-- files also make every other node unready, which must not keep the role in place. The next primary cannot read its
-- disk. When no writer can serve, the role stays where it is.
return {
  name = "rotation-role-leaves-unreachable-holder",
  about = "A primary writer or active compactor that peers cannot fetch from loses its role, unless no other node would do better.",
  params = { how = "blackhole" },
  cluster = {
    writers = 3, compactors = 2, readers = 1, leader = "reader-1",
    voters = 7, config = { max_staleness = "15s" },
  },
  closing = "short",

  run = function(c)
    local function ingest(seconds)
      for _ = 1, seconds // 10 do
        c:flush{ bytes = "1KiB" }
        c:sleep("10s")
      end
    end
    ingest(20)
    local first = c:primary()
    c.net[c.params.how](c.net, { first, "compactor-1" }) -- blackhole, or refuse
    ingest(50)
    local second = c:primary()
    c:check(second ~= first, "the writer that takes no connections is still the primary")
    ingest(70)

    second:disk{ [c.rng:pick{ "read_error", "stat_error" }] = 1 }
    ingest(50)
    local third = c:primary()
    c:check(third ~= first and third ~= second, "the role is not with the only writer that can serve files")

    c.net[c.params.how](c.net, third)
    for _ = 1, 8 do
      ingest(10)
      c:check(c:primary() == third, "the role moves between writers that cannot serve files")
    end
  end,
}
