-- A writer rewrites a file, forwards the registration and is killed before the leader receives it. Its kernel keeps
-- retransmitting. Meanwhile the writer restarts, registers what it finds on its disk, and rewrites the file again. Then
-- the old registration arrives. If it were accepted, the manifest would list content that no disk holds.
return {
  name = "consensus-late-forward-of-former-life",
  about = "A command that a node forwarded before it was killed arrives after its restart. The leader refuses it.",
  phase = 3,
  cluster = { writers = 2, readers = 2 },
  run = require("_late_forward")("life"),
}
