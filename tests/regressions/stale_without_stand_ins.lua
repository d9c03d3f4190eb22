-- A reader cannot fetch a merged file. It stays ready while it reads the sources, and must become stale when it loses
-- one.
return {
  name = "stale-without-stand-ins",
  about = "A merged file counts towards max_staleness once its stand-ins no longer have all of its rows.",
  cluster = { writers = 1, readers = 3, limits = { deletion_memory = 8 }, config = { max_staleness = 3 } },
  closing = "short",
  run = function(c)
    local losses = {
      function(source) c:flush{ path = source, bytes = 100 } end,
      function()
        for _, path in ipairs(c:flush{ files = 8, bytes = 100 }) do c:delete(path) end
      end,
    }
    for index, lose in ipairs(losses) do
      local reader = c:readers()[index]
      local sources = c:flush{ files = 2, bytes = 1000 }
      c:settle()
      for _, peer in ipairs(c:nodes()) do
        if peer ~= reader then
          c:attacker{ on_path = { peer, reader } }:drop{
            type = "FetchFile",
            from = reader,
            match = function(fields) return fields.path:find("compacted") ~= nil end,
          }
        end
      end
      local output = c:compact{ inputs = 2 }
      c:sleep("10s")
      c:check(reader:ready() and not reader:has(output), "the reader does not rely on its stand-ins")
      lose(sources[1])
      c:sleep("5s")
      c:check(not reader:ready(), "the reader is ready without the rows of a stand-in")
      for _, file in ipairs(c:manifest()) do c:delete(file.path) end
    end
  end,
}
