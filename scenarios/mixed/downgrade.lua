-- A cluster is rolled back from `current` to `arc`, node by node, under load. Nothing that the new nodes left on disks
-- or in the log may be unreadable for the old ones.
local upgrade = require("_upgrade")

return {
  name = "mixed-downgrade",
  about = "A rolling downgrade from `current` to `arc` under load loses no registered file, and shows only the "
    .. "known defects of `arc`.",
  params = { bytes = "64KiB" },
  cluster = { writers = 1, readers = 3, release = "current" },
  closing = "short",
  -- A writer of `arc` does not repeat a registration that failed.
  expect = { accept = { "arc" }, at_most = { never_visible = "any" } },
  run = upgrade("current", "arc"),
}
