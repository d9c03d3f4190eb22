-- Each added node lacks one thing that replication needs. With an empty or blank secret, as from an unfilled template,
-- or with TLS and no certificate, it must not start. Without clustering, its license or a consensus folder it runs
-- standalone, and a stop has no cluster work to finish. With replication off it is a member and fetches nothing.
return {
  name = "security-stays-out-by-its-configuration",
  about = "A node with a blank secret does not start. One without clustering or a license runs, but does not join the cluster.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local function add(config) return c:add{ config = config } end
    local refused = { add{ shared_secret = "" }, add{ shared_secret = " \t\n" }, add{ tls_enabled = true } }
    local idle = { add{ enabled = false }, add{ raft_data_dir = "" }, add{ replication_enabled = false } }
    local unlicensed = c:cluster{ name = "unlicensed", readers = 1, license = { clustering = false } }
    local path = c:flush{}[1]
    c:sleep("10s")
    c:settle("1m") -- must not wait for files on nodes that do not replicate
    for _, node in ipairs(refused) do c:check(not node:up(), node.id .. " has started") end
    for _, node in ipairs(idle) do
      c:check(node:up() and not node:has(path), node.id .. " is down, or replicates")
      node:stop{}
    end
    c:check(#unlicensed:nodes{ up = true } == 2 and not unlicensed:leader(), "nodes without a license form a cluster")
  end,
}
