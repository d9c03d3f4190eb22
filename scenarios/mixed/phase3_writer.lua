-- A writer of phase 3 serves readers of both phases. When it has lost a file, it says so by a code, and a reader
-- of phase 3 finds the file at a peer of phase 2, whose answers have none.
local exchange = require("_exchange")

return {
  name = "mixed-phase3-writer",
  about = "Readers of `phase2` and `phase3` fetch from a `phase3` writer and from each other, although "
    .. "`phase2` has no ack codes.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 3, release = "phase3",
              releases = { ["reader-2"] = "phase2", ["reader-3"] = "phase2" } },
  closing = "short",
  expect = { accept = { "phase2", "phase3" } },
  run = exchange("phase3", "reader-1"),
}
