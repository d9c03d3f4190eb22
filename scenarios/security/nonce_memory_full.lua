-- A reader fetches more files within five minutes than the writer's nonce cache holds. If the oldest nonces were
-- dropped, an attacker could replay the first fetch, whose timestamp is still valid. So new requests are refused
-- instead, until old timestamps expire; then the remaining files arrive.
return {
  name = "security-nonce-memory-full",
  about = "A node whose nonce cache is full refuses new requests until old nonces expire, and still refuses replays.",
  phase = 4,
  params = { nonces = 150, files = 160 },
  cluster = function(p) return { writers = 1, readers = 1, config = { nonce_memory_size = p.nonces } } end,
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local first
    c:go(function() first = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ files = c.params.files, bytes = 100, every = "50ms" }
    c:sleep("2s")
    local reply = a:replay(first)
    c:check(reply and reply.code == "auth", "the first fetch is served again")
    c:check(not reader:holds_all(), "more requests were accepted than the nonce cache holds")
    c:settle("20m")
  end,
}
