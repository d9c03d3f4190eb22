-- A writer returns under a new name with its volume, so two records have its raft id. The former
-- name is not a second absent voter, and `keeps-majority` must allow the wait for another writer.
return {
  name = "awaited-beside-a-renamed-writer",
  about = "A writer may be awaited after another has changed its name.",
  cluster = { writers = 3, readers = 3, leader = "writer-1" },
  closing = "short",
  run = function(c)
    c:node("writer-2"):replace{ identity = "new", volume = "keep" }
    c:sleep("30s")
    c:node("writer-3"):kill()
    c:sleep("30s")
    c:check(#c:nodes{ votes = true, role = "reader" } == 2, "the absent writer has lost its vote")
  end,
}
