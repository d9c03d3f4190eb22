-- Many connections are reset during the header or the body. The bytes received so far are kept for resuming, and stay
-- invisible to queries. Attempts are counted, and a pull that has used them up is started again. In the end all files
-- are present, and few bytes were sent twice.
return {
  name = "fetch-reset-in-the-middle",
  about = "Connections are reset during transfers. Readers resume them, and every file arrives intact.",
  phase = 4,
  params = { reset = 0.1, files = 20 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local goes_on = 0
    for _, reader in ipairs(c:readers()) do
      local a = c:attacker{ on_path = { reader, "writer-1" } }
      c:go(function()
        while true do
          local request = a:capture{ type = "FetchFile", from = reader, to = "writer-1" }
          goes_on = goes_on + (request.fields.byte_offset > 0 and 1 or 0)
        end
      end)
    end
    c.net:link("writer-1", "all", { reset = c.params.reset })
    local paths = c:flush{ files = c.params.files, bytes = "500KiB..2MiB", every = "100ms" }
    for _ = 1, 20 do
      c:sleep("500ms")
      for _, reader in ipairs(c:readers()) do
        for _, path in ipairs(reader:files()) do c:check(reader:has(path), reader.id .. " has a visible partial copy of " .. path) end
      end
    end
    c.net:heal()
    c:settle("15m")
    c:check(goes_on > 0, "no transfer was reset and resumed, so the run proves nothing")
    local bytes = 0
    for _, entry in ipairs(c:manifest()) do bytes = bytes + entry.size_bytes end
    for _, reader in ipairs(c:readers()) do
      for _, path in ipairs(paths) do c:check(reader:has(path), reader.id .. " lacks " .. path) end
      c:check(reader:stats().body_bytes < 2 * bytes, reader.id .. " fetched everything twice")
    end
  end,
}
