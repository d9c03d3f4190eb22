-- Two pods on emptyDirs are replaced twice. The first has raft_bootstrap, and starts before DNS
-- lists its peer, which has only just become ready.
return {
  name = "founder-waits-for-dns",
  about = "A node with raft_bootstrap and no log forms no cluster while DNS lags behind.",
  cluster = { writers = 2, readers = 0, bootstrap = { "writer-1" } },
  closing = "short",
  run = function(c)
    local set = c:statefulset{ name = "db", role = "writer", readinessProbe = {}, dns_delay = "30s" }
    c:flush{ files = 5, bytes = "1KiB" }
    c:settle("1m")
    set:rollout{}
    set:rollout{}
    c:check(set:pod(0):holds_all() and #set:pod(0):files() == 5, "db-0 lacks files")
  end,
}
