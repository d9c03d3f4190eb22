-- The origin's copy of a file is damaged. After a checksum mismatch Arc ends the attempt and starts
-- the next one at the same peer: the origin is asked three times and no other node ever, although
-- another reader has the file intact.
return {
  name = "reference-mismatch-burns-attempts",
  about = "In `phase3` and `arc`, every attempt goes to the one peer whose copy is damaged. `current` asks "
    .. "another peer in the second attempt.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges" },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    writer:corrupt(paths[2], { kind = "flip" })
    local fresh = c:add{ role = "reader" }
    c:sleep("2m")
    c:sometimes("intact-copy-found", fresh:has(paths[2]))
  end,
}
