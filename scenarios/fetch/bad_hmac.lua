-- An attacker without the shared secret reaches the peer port. No byte of a file may be returned, and the refusal must
-- not reveal whether the requested path exists.
return {
  name = "fetch-bad-hmac",
  about = "A fetch with a wrong MAC gets no data, and the refusal does not reveal whether the path exists.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    local paths = c:flush{ files = 3 }
    c:settle("2m")
    c:check(cap ~= nil, "no fetch was captured between reader and writer")
    if not cap then return end

    local forged = string.rep("0", 64)
    local function try(fields)
      fields.hmac, fields.bound_hmac = forged, forged
      return a:replay(cap, { to = writer, fields = fields })
    end
    local known = try{ nonce = string.rep("a", 64), path = paths[1] }
    local unknown = try{ nonce = string.rep("b", 64), path = "db/cpu/no-such-file.parquet" }
    for name, reply in pairs{ known = known, unknown = unknown } do
      c:check(reply.status == "error", "a forged MAC was accepted for a path that is " .. name)
      c:check(reply.body_bytes == 0, "a request with a forged MAC received file data")
    end
    c:check(known and unknown, "there was no answer")
    c:check((known and known.code) == (unknown and unknown.code), "the error code reveals whether a path exists")
    c:check((known and known.error) == (unknown and unknown.error), "the error text reveals whether a path exists")

    -- Honest nodes keep working.
    c:flush{ files = 1 }
    c:settle("2m")
  end,
}
