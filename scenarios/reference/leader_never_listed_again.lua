-- Two writers vote, and the one that leads is restarted in good order. Until it is back nobody leads, so nobody
-- can take its join; a moment later it knows the next leader. The reference then stops asking: all others have
-- struck it off at its goodbye, and nobody fetches from it.
return {
  name = "reference-leader-never-listed-again",
  about = "In `arc` a leader that is restarted in good order stays out of the others' lists of members, so nobody "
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
