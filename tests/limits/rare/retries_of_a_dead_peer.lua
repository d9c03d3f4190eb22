-- A starting reader lacks a file that is lost. The other writer dies while it sends three files that
-- have no copy. Each retry of those waits for a dial timeout, and the reader stays unready meanwhile.
return {
  name = "limit-retries-of-a-dead-peer",
  about = "A starting node becomes ready late, because its retries keep dialling a dead peer.",
  cluster = { writers = 2, readers = 3, leader = "reader-1", limits = { absent_peer_s = 7 },
    config = { replication_pull_workers = 3, replication_retry_max_attempts = 8 } },
  closing = "short",
  run = function(c)
    local first, second = c:node("writer-1"), c:node("writer-2")
    first:disk{ read_error = 1 }
    first:flush{ bytes = 100 }
    c:sleep("1s")
    first:stop{ volume = "lost", grace = "0s" }
    c:add{ role = "reader" }
    c:sleep("5s")
    c.net:link(second, "all", { bandwidth = "200kB/s" })
    second:flush{ files = 3, bytes = "1MiB" }
    c:sleep("2s")
    second:kill()
    second:replace{ identity = "new", volume = "lost" }
  end,
}
