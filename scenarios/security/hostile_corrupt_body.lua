-- The origin of some files has the secret and serves wrong bytes. Two readers got the files earlier; a third one joins
-- now, and asks the origin first. Every body from the origin must fail its hash check and stay invisible, and the pull
-- must find an honest copy within its attempts.
return {
  name = "security-hostile-corrupt-body",
  about = "A hostile member serves corrupt data. A new reader fetches the files from other peers; `phase3` "
    .. "and `arc` keep asking that member until they give up.",
  phase = 3,
  params = { files = 6 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges" },

  run = function(c)
    local writer = c:node("writer-1")
    c:flush{ files = c.params.files, bytes = "1B..300KiB" }
    c:settle("2m")
    writer:hostile{ kind = "corrupt-body" }
    local fresh = c:add{ role = "reader" }
    c:sleep("2m")
    local stats = fresh:stats()
    c:check(stats.checksum_mismatch > 0, "the hostile origin was never asked")
    c:check(fresh:holds_all(), "honest copies exist, and " .. stats.failed .. " pulls failed")
  end,
}
