-- Replication is switched on everywhere, and something else that it needs is missing: the secret is empty or a mere line
-- break, as from a template that was not filled in; clustering is off; there is no license for it. The first two nodes
-- must not start. The others run alone, and a stop has nothing to wind up there.
return {
  name = "security-stays-out-by-its-configuration",
  about = "A node with a blank secret does not start, and one without clustering or its license takes no part.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local empty = c:add{ config = { shared_secret = "" } }
    local blank = c:add{ config = { shared_secret = " \t\n" } }
    local off = c:add{ config = { enabled = false } }
    local unlicensed = c:cluster{ name = "unlicensed", readers = 1, license = { clustering = false } }
    local path = c:flush{}[1]
    c:settle("1m")
    c:check(not empty:up() and not blank:up(), "a node runs without a secret")
    c:check(off:up() and not off:has(path), "the node without clustering is down, or replicates")
    c:check(#unlicensed:nodes{ up = true } == 2 and not unlicensed:leader(), "nodes without a license form a cluster")
    off:restart{ down = "1s" }
  end,
}
