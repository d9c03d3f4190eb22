-- A follower forwards a registration to the leader, gets no answer for five seconds and sends it again. The second
-- one is accepted, and then the file is rewritten. Only now does TCP deliver the first one. If the leader accepted
-- it too, it would register the old content, which no node has any more: every copy in the cluster would
-- permanently differ from the manifest.
return {
  name = "consensus-late-forward",
  about = "A forwarded registration arrives long after its sender timed out. It does not undo later registrations.",
  phase = 3,
  cluster = { writers = 2, readers = 2 },
  breaks = { arc = "intact-bytes" },
  run = require("_late_forward")("direct"),
}
