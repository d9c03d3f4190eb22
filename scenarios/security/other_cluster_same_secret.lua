-- Production and staging share a secret, as they should not, and an address pool. Production is rotated while DNS
-- is stale: for a while its nodes send joins, heartbeats, consensus messages and fetches to staging. The MAC
-- covers the cluster name, so staging refuses everything; neither cluster accepts anything from the other, and
-- both end up complete. Releases before phase 4 do not sign heartbeats and accept these;
-- security/other_cluster_replay.lua shows that.
local watch = require "_crossing"

return {
  name = "security-other-cluster-same-secret",
  about = "Stale DNS leads nodes to another cluster with the same secret. That cluster refuses all their messages.",
  phase = 3,
  params = { files = 20, stale = "20s" },
  cluster = { name = "prod", readers = 3, config = { replication_pull_workers = 4 } },
  run = function(c)
    local o = c:cluster{ name = "staging", readers = 2, share_secret = true }
    c:flush{ files = c.params.files }
    o:flush{ files = c.params.files }
    c:settle("1m")
    o:settle("1m")
    local seen = watch(c, c, o, { "JoinRequest", "Heartbeat", "FetchFile", "AppendEntries" })

    c.net:stale_dns(c.params.stale, { reuse = true })
    c:node("reader-1"):pause("8s")
    c:flush{ files = c.params.files }
    c:node("writer-1"):replace{ grace = 0, volume = "keep", identity = "stable" }
    c:sleep("10s")
    c:rotate{ nodes = c:readers() }
    c:settle("2m")
    for kind, count in pairs(seen) do
      c:sometimes("reaches the other cluster: " .. kind, count > 0)
    end
    c:check(seen.Heartbeat > 0 and seen.FetchFile > 0, "the clusters never met")
    c:check(#c:nodes() == 4 and #o:nodes() == 3, "a node joined the other cluster")
    c:check(#o:manifest() == c.params.files, "an entry was registered in the other cluster")
  end,
}
