-- An on-path attacker is placed on links that are encrypted and authenticated by TLS. It sees no message that it could
-- replay, change or selectively drop.
return {
  name = "security-tls-blind",
  about = "With TLS, an on-path attacker can neither read nor change messages.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1, tls = true },
  closing = "short",
  expect = { may_have_no_effect = { "a:capture", "a:tamper", "a:drop" } },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile" } end)
    a:tamper{ type = "FetchFile", fields = { path = "db/none.parquet" } }
    a:drop{ type = "FetchFileAck" }
    c:flush{ files = 5 }
    c:settle("10s")
    c:check(cap == nil, "an encrypted request was read")
  end,
}
