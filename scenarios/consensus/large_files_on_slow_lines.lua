-- Bulk transfers can delay heartbeats, so that members start elections in a healthy cluster (etcd #13913,
-- CockroachDB #35063). TCP shares a link among its connections, so consensus messages, which have their own
-- connections, do not wait behind files.
return {
  name = "consensus-large-files-on-slow-lines",
  about = "File transfers keep slow links busy for a quarter of the time. The leader does not change.",
  params = { files = 1, bytes = "200KiB", every = "20s", bandwidth = "1500kbit/s", rounds = 9 },
  cluster = { writers = 2, readers = 4 },
  network = function(p) return { bandwidth = p.bandwidth, latency = "5ms..20ms" } end,

  run = function(c)
    local over, without, leader = false, 0, c:leader()
    for _, writer in ipairs(c:writers()) do
      c:go(function()
        for _ = 1, c.params.rounds do
          writer:flush{ files = c.params.files, bytes = c.params.bytes }
          c:sleep(c.params.every)
        end
        over = true
      end)
    end
    while not over do
      c:sleep("1s")
      without = without + (c:leader() and 0 or 1)
      c:check(c:leader() == leader, leader.id .. " has lost the leadership")
    end
    c:metric("leaderless_s", without)
    c:check(without < 10, "there was no leader for " .. without .. " s")
    c:settle("5m")
  end,
}
