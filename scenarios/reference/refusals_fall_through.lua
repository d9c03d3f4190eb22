-- The origin refuses a reader ("authentication failed", a broken disk, an invalid path). As documented, these codes
-- end the attempt. Since phase 3 the code asks the next peer anyway, which is right, because that peer has the
-- file. Phase 2 asks only the origin.
return {
  name = "reference-refusals-fall-through",
  about = "When the origin refuses every fetch, `phase2` never gets the files. Later releases fetch them "
    .. "from another peer.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { phase2 = "liveness" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:stop{}
    c:flush{ files = c.params.files }
    c:settle("1m")
    writer:hostile{ kind = "auth-lie" }
    reader:start{}
    c:wait(function() return reader:holds_all() end, "2m", "the reader gets the files from another peer")
  end,
}
