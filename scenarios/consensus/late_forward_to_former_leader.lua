-- As in late_forward.lua, but another node leads in between, and the file is registered and rewritten in its term. The
-- delayed registration reaches the former leader after that node has regained leadership. It knows the sender and has
-- never seen the message; the only warning sign is that the connection is older than its term.
return {
  name = "consensus-late-forward-to-former-leader",
  about = "A command that was forwarded to a leader in an earlier term is refused when it arrives in a later "
    .. "one.",
  phase = 3,
  cluster = { writers = 2, readers = 2 },
  run = require("_late_forward")("leadership"),
}
