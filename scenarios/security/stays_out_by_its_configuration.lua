-- Each added node lacks one thing that replication needs. With a secret that is empty or white space, as from a template
-- that was not filled in, or with TLS and no certificate, it must not start. Without clustering, its license or a folder
-- for consensus it runs alone, and a stop has nothing to wind up. With replication off it is a member and fetches nothing.
return {
  name = "security-stays-out-by-its-configuration",
  about = "A node with a blank secret does not start, and one without clustering or its license takes no part.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local function add(config) return c:add{ config = config } end
    local refused = { add{ shared_secret = "" }, add{ shared_secret = " \t\n" }, add{ tls_enabled = true } }
    local idle = { add{ enabled = false }, add{ raft_data_dir = "" }, add{ replication_enabled = false } }
    local unlicensed = c:cluster{ name = "unlicensed", readers = 1, license = { clustering = false } }
    local path = c:flush{}[1]
    c:sleep("10s")
    c:settle("1m") -- waits for no file on a node that fetches none
    for _, node in ipairs(refused) do c:check(not node:up(), node.id .. " has started") end
    for _, node in ipairs(idle) do
      c:check(node:up() and not node:has(path), node.id .. " is down, or replicates")
      node:stop{}
    end
    c:check(#unlicensed:nodes{ up = true } == 2 and not unlicensed:leader(), "nodes without a license form a cluster")
  end,
}
