-- The reader ignores two reports of a damaged file: one before it has sent anything, and one after
-- a false report has used up what it sent (behaviour.md 7.4).
---@type replisim.Scenario
return {
  name = "report-without-a-transfer",
  about = "A node need not hash more bytes for reports of wrong checksums than it has sent.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { at_most = { never_visible = 1 } },
  run = function(c)
    local reader, size = c:node("reader-1"), 1024
    local paths = c:flush{ files = 2, bytes = size }
    c:settle("1m")
    local member = c:attacker{ member = "writer-1" }
    local function fetch(path, offset)
      assert(member:send(reader, { type = "FetchFile", path = path, byte_offset = offset }))
      c:sleep("1s")
    end
    assert(reader:corrupt(paths[1]))
    fetch(paths[1], size)
    fetch(paths[2], 0)
    fetch(paths[2], size)
    fetch(paths[1], size)
    c:check(not reader:has(paths[1]), "a report has caused a repair")
  end,
}
