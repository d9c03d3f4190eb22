-- A reader installs three snapshots without a restart. Each time, its disk has copies of deleted files that its
-- previous manifest did not list either, so only a disk listing finds them. They are on both pages of the listing. The
-- third time, listing the disk fails for a while.
return {
  name = "compaction-deletions-missed-again",
  about = "A reader installs three snapshots. After each it removes its copies of deleted files, even among many files and with disk errors.",
  cluster = { writers = 1, readers = 2, files = { count = 1100, bytes = 100 } },
  closing = "short",

  run = function(c)
    local reader, files, deleted = c:node("reader-2"), c:manifest(), {}
    for place, row in ipairs{ 1, 1000, 1001, #files } do
      deleted[place] = files[row].path
      c:delete(deleted[place])
    end
    c:sleep("5s")
    for round = 1, 3 do
      c.net:isolate(reader)
      for _, path in ipairs(deleted) do reader:put(path, 100) end
      c:flush{ files = 3, measurement = "mem" }
      c:sleep("5s")
      c:truncate_log()
      reader:disk{ list_error = round == 3 and 1 }
      c.net:heal()
      c:sleep("20s")
      reader:disk{}
      c:sleep("5s")
      c:check(#reader:files() == #c:manifest(), "deleted files are left in round " .. round)
    end
  end,
}
