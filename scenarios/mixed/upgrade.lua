-- A cluster is upgraded from `arc` to `current`, node by node, while the writer keeps writing. The known defects of the
-- old nodes are accepted. The new nodes must be correct from their first second, although their old peers give them
-- neither nonces to remember nor tombstones.
local upgrade = require("_upgrade")

return {
  name = "mixed-upgrade",
  about = "A rolling upgrade from `arc` to `current` under load loses no registered file, and no new node is "
    .. "ready too early.",
  params = { bytes = "64KiB" },
  cluster = { writers = 1, readers = 3, release = "arc" },
  closing = "short",
  expect = { accept = { "arc" } },
  run = upgrade("arc", "current"),
}
