-- Reconciliation deletes both kinds of orphan. A file is lost on every disk: its entry makes every query on every node
-- incomplete until reconciliation deletes it. A deleted file is copied back from a backup: the manifest no longer lists
-- it, so it wastes space until reconciliation removes it. Neither happens before one process has seen the orphan for a
-- whole grace period, and a file that any node still has stays in the manifest. A file that was never registered is not
-- an orphan: it may be the only copy of its rows.
return {
  name = "reconcile-act",
  about = "After a grace period, reconciliation deletes entries without a file and copies of deleted files. "
    .. "It keeps entries whose file any node has, and files that were never registered.",
  params = { readers = 2, files = 8 },
  cluster = function(params)
    return {
      writers = 2,
      readers = params.readers,
      config = {
        ["reconciliation.enabled"] = true,
        ["reconciliation.manifest_only_dry_run"] = false,
        ["reconciliation.grace_window_seconds"] = 3600,
      },
    }
  end,
  limit = "2d",
  expect = { lost = 1 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local other = c:node("writer-2")
    local paths = c:flush{ files = c.params.files }
    c:settle("1m")

    -- Retention deletes a file, and it is copied back. A second file, with an unusual name, was never registered.
    local deleted, strange = paths[c.params.files], "db/cpu/strange.parquet"
    c:delete(deleted)
    c:sleep("5s")
    other:put(deleted, "10KiB")
    other:put(strange, "10KiB")

    -- paths[1] is lost everywhere. paths[2] is lost only on its origin, which pulls it again within minutes, so
    -- it is removed before each run.
    for _, node in ipairs(c:nodes{}) do node:remove(paths[1]) end
    local function reconcile_without_second()
      if writer:has(paths[2]) then writer:remove(paths[2]) end
      return c:reconcile(writer, { act = true })
    end

    local first = reconcile_without_second()
    c:check(first.acted and not first.aborted, "the first run did not act")
    c:check(first.orphan_manifest == 2 and first.deleted == 0, "an orphan of unknown age was deleted")
    c:check(c:reconcile(other, { act = true }).deleted == 0, "a young file was deleted")

    -- A node that does not answer may hold a copy: nothing is deleted on a guess.
    c:sleep("2h")
    local away = c:node("reader-2")
    away:stop{}
    c:sleep("1m")
    local doubt = reconcile_without_second()
    c:check(doubt.deleted == 0 and doubt.held == 2, "an entry was deleted although reader-2 might have the file")
    away:start()
    c:sleep("75s") -- between two attempts to pull the lost file, since reconciliation skips a file that is being pulled

    local second = reconcile_without_second()
    c:check(second.deleted == 1 and second.held == 1, "the run did not delete exactly the entry of the lost file")
    c:sleep("5s")
    c:check(#c:manifest() == c.params.files - 2, "the manifest has the wrong number of entries")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.path ~= paths[1], "the lost file is still in the manifest")
    end
    c:check(reader:has(paths[2]), "the copy of the other file is gone")

    local swept = c:reconcile(other, { act = true })
    c:check(swept.orphan_storage == 2 and swept.deleted == 1, "the run did not remove exactly the copy of the deleted file")
    local is_there = {}
    for _, path in ipairs(other:files()) do is_there[path] = true end
    c:check(not is_there[deleted], "the copy of the deleted file is still there")
    c:check(is_there[strange], "a file that was never registered is gone")
    c:check(other:has(paths[3]), "writer-2 lost a file that the manifest holds")

    -- Nothing is left to do, and nothing is done.
    local third = reconcile_without_second()
    c:check(third.deleted == 0 and third.orphan_manifest == 1, "a later run deleted more")
    local at_reader = c:reconcile(reader, { act = true })
    c:check(at_reader.deleted == 0, "a reader deleted another node's entry or file")
  end,
}
