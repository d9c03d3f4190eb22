-- Readers are short of memory while they apply the record of a replaced writer, and during some of their retries.
return {
  name = "no-memory-for-a-new-address",
  about = "A node that had no memory to note a peer's new address learns it later.",
  cluster = { writers = 3, readers = 6, leader = "writer-1" },
  closing = "short",
  run = function(c)
    for _, reader in ipairs(c:readers()) do reader:memory{ fail = 0.3, for_ = "20s" } end
    c:node("writer-3"):replace{ identity = "stable", volume = "keep" }
    c:sleep("80s")
    c:node("writer-3"):flush{ bytes = 100 }
    c:settle("30s")
  end,
}
