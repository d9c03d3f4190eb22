-- A writer of phase 2 answers without ack codes. Its readers of phase 3 have to recognize from the exact error text
-- that it has lost a file, and ask another peer instead.
local exchange = require("_exchange")

return {
  name = "mixed-phase2-writer",
  about = "Readers of `phase3` fetch from a `phase2` writer, whose refusals have no error code. They find "
    .. "a file that the writer has lost on another peer.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 3, release = "phase2",
              releases = { ["reader-1"] = "phase3", ["reader-2"] = "phase3" } },
  closing = "short",
  expect = { accept = { "phase2", "phase3" } },
  run = exchange("phase2", "reader-1"),
}
