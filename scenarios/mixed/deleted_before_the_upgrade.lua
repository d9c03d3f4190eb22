-- `phase3` only logs deletions, so deleted files pile up on its disks. Its snapshots do not record deletions either.
-- After the upgrade, such a file looks like one that a killed writer never registered, so it must be left alone, at the
-- first start and at all later ones. Files that are flushed after the upgrade are recovered as usual.
return {
  name = "mixed-deleted-before-the-upgrade",
  about = "Files that were deleted under `phase3` stay on disk. After an upgrade they are not registered again.",
  params = { files = 6 },
  cluster = { writers = 1, readers = 2, release = "phase3" },
  closing = "short",
  expect = { accept = { "phase3" } },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("1m")
    for row = 2, #paths do c:delete(paths[row]) end
    c:sleep("5s")
    c:truncate_log()
    c:sleep("5s")
    c:check(#writer:files() == #paths, "the copies are gone, so the run proves nothing")
    for _, node in ipairs(c:nodes{}) do node:restart{ release = "current" } end
    c:sleep("1m")
    c:truncate_log()
    c:sleep("5s")
    writer:restart{}
    c:sleep("1m")
    c:check(#c:manifest() == 1, "deleted files are in the manifest again")
    writer:flush{ bytes = "1KiB" }
    writer:kill{ host = false }
    writer:start()
    c:settle("2m")
    c:check(#c:manifest() == 2, "the file that was flushed last is not registered")
    for _, node in ipairs(c:nodes{}) do -- only an operator can know that these files may be removed
      for row = 2, #paths do node:remove(paths[row]) end
    end
  end,
}
