-- This is the simplest complete path through the protocol: a file is flushed, registered,
-- announced, fetched, verified and published on every reader. The odd sizes are edge cases that
-- implementations have treated specially.
return {
  name = "fetch-roundtrip",
  about = "Files of ordinary and edge-case sizes are replicated intact from the writer to every reader.",
  phase = 2,
  params = { readers = 2 },
  cluster = function(params)
    return { writers = 1, readers = params.readers }
  end,

  run = function(c)
    local writer = c:node("writer-1")
    local sizes = { 0, 1, 65535, "256KiB", 262145, "3MiB" }
    local paths = {}
    for index, size in ipairs(sizes) do
      local made = writer:flush{ bytes = size, path = "db/odd/size-" .. index .. ".parquet" }
      c:check(#made == 1, "the flush of file " .. index .. " was not stored")
      paths[index] = made[1]
    end
    c:settle("2m")

    c:check(#c:manifest() == #sizes, "the manifest has " .. #c:manifest() .. " files")
    for _, reader in ipairs(c:readers()) do
      for _, path in ipairs(paths) do
        c:check(reader:has(path), reader.id .. " lacks " .. path)
      end
      c:check(reader:stats().failed == 0, reader.id .. " counts failed pulls")
      c:check(#reader:files() == #sizes, reader.id .. " has files that nobody flushed")
    end
  end,
}
