-- A member answers with a forged body of the right size. Arc streams it into `<path>.part`, keeps that file when the
-- hash is wrong, and counts it as present at the next check. The node reports ready and never fetches the file again,
-- and the forged bytes stay on its disk under a visible name. No forged data may remain anywhere.
return {
  name = "security-hostile-phantom",
  about = "A forged body leaves no file behind. In `arc` it stays as a visible partial file that "
    .. "counts as present.",
  phase = 4,
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "intact-bytes" },

  run = function(c)
    local liar, reader = c:node("writer-1"), c:node("reader-1")
    local honest = c:node("reader-2")
    reader:stop{}
    local paths = liar:flush{ files = 3, bytes = "100KiB" }
    c:settle("1m")
    honest:stop{}
    liar:hostile{ kind = "corrupt-body" }
    reader:start{}
    c:sleep("20s")
    c:check(reader:stats().checksum_mismatch > 0, "no forged body came, so the run proves nothing")
    c:check(#reader:files() == 0, (reader:files()[1] or "") .. " is visible, although only the hostile peer offers it")
    honest:start{}
    c:sleep("5m")
    for _, path in ipairs(paths) do
      c:check(reader:has(path), path .. " is missing although an honest peer has it")
    end
    c:check(#reader:files() == #paths, "a file that is not in the manifest is visible")
  end,
}
