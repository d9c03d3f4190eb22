-- Two of three pods are gone, and the last one accepts data that it cannot replicate. Its operator prefers that the
-- sender keeps such data: after half a minute without a leader the pod refuses new files. It gives the reason, keeps
-- the files that it had accepted, and accepts files again as soon as there is a leader.
return {
  name = "rotation-refuses-without-a-leader",
  about = "A writer without a leader refuses new files after `flush_leader_timeout`. It later registers "
    .. "those that it had accepted.",
  params = { limit = "30s" },
  cluster = function(p)
    return { writers = 1, readers = 2, config = { flush_leader_timeout = p.limit } }
  end,
  closing = "short",
  breaks = { phase2 = "refuses-alone", phase3 = "refuses-alone", arc = "refuses-alone" },

  run = function(c)
    local writer, readers = c:node("writer-1"), c:readers()
    for _, reader in ipairs(readers) do reader:kill{} end
    c:sleep("10s")
    local early, fine = writer:flush{ files = 4, bytes = "8KiB" }
    c:check(#early == 4 and fine == nil, "files were refused at once")
    c:sleep(c.params.limit)
    local late, why = writer:flush{ files = 4, bytes = "8KiB" }
    c:check(#late == 0 and why == "no leader known", "a file was accepted without a leader: " .. tostring(why))
    for _, reader in ipairs(readers) do reader:start() end
    c:sleep("10s")
    c:check(#writer:flush{ bytes = "8KiB" } == 1, "files are still refused although there is a leader")
    c:settle("2m")
    c:check(#c:manifest() == 5, "the manifest has " .. #c:manifest() .. " files, and not 5")
  end,
}
