-- Two writers vote, and the leader is restarted gracefully. Until it is back there is no leader to accept its join; a
-- moment later it knows the next leader, and Arc then stops asking to join. The others removed it from their member
-- lists when its leave notice arrived, so no node fetches from it.
return {
  name = "reference-leader-never-listed-again",
  about = "In `arc`, a leader that restarts gracefully is never added back to the member lists, so no peer "
    .. "fetches files from it.",
  params = {},
  cluster = { writers = 2, readers = 0 },
  closing = "short",
  breaks = { arc = "lists-members", phase3 = "lists-members", phase2 = "lists-members" },

  run = function(c)
    c:settle("1m")
    c:leader():restart{ down = "10s" }
    c:sleep("1m")
  end,
}
