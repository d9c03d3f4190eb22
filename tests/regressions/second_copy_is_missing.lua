-- With `flush_needs_second_copy`, a flush succeeds only once a peer has the file. That also holds for a request that is
-- repeated after its first attempt was committed, and for a writer that knows no peer.
local function expect_timeout(c, writer, options, claim)
  local began_s, paths, reason = c:now(), nil, nil
  c:go(function() paths, reason = writer:flush(options) end)
  c:wait(function() return paths ~= nil end, "15s", "the flush is answered")
  c:check(#paths == 0 and reason == "timed out" and c:now() - began_s > 9, claim)
end

return {
  name = "second-copy-is-missing",
  about = "A writer that needs a second copy acknowledges no file that only it has.",
  cluster = { writers = 1, readers = 0, config = { flush_needs_second_copy = true } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    expect_timeout(c, writer, { bytes = 100 }, "a writer without peers has acknowledged a file")
    local reader = c:add{ role = "reader" }
    c:settle()
    local path = writer:flush{ bytes = "1MiB" }[1]
    c:check(reader:has(path), "the flush has succeeded before the reader had the file")

    local attacker = c:attacker{ on_path = { reader, writer } }
    attacker:drop{ type = "FetchFile", to = writer }
    local request = { path = "db/cpu/signed.parquet", bytes = 100, request_id = 7 }
    expect_timeout(c, writer, request, "a file without a second copy is acknowledged")
    expect_timeout(c, writer, request, "the repeated request succeeds without a second copy")
    attacker:stop()
    c:settle("5m")
    c:check(writer:flush{ bytes = 100 }[1] ~= nil, "the writer does not acknowledge files again")
  end,
}
