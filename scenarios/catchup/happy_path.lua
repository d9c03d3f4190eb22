-- Ten files exist before a reader joins. The reader learns of them from the log and from its walk of the manifest. It
-- must pull each of them once, and only then report that it is ready.
return {
  name = "catchup-happy-path",
  about = "A new reader joins after ten files were written. It fetches all of them before it "
    .. "reports ready.",
  phase = 3,
  params = { files = 10, bytes = "64KiB" },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")

    local fresh = c:add{ role = "reader" }
    c:check(not fresh:ready(), "the new reader is ready before it has booted")
    c:wait(function() return fresh:ready() end, "2m", "the new reader is ready")

    c:check(#paths == c.params.files, "the writer stored only " .. #paths .. " files")
    for _, path in ipairs(paths) do
      c:check(fresh:has(path), "the reader is ready without " .. path)
    end
    local stats = fresh:stats()
    c:check(stats.pulled >= c.params.files, "it counts only " .. stats.pulled .. " pulls")
    c:check(stats.failed == 0, stats.failed .. " pulls failed in a healthy cluster")
    c:settle("1m")
  end,
}
