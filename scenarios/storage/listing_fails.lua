-- A writer's disk answers every call about a single file, but fails every listing, like a directory on a flaky mount
-- or a bucket whose LIST is throttled. Reconciliation compares a listing with the manifest, so if it trusted a
-- partial listing, it would treat all omitted files as lost, or judge real orphans on incomplete data. It must report
-- the error, and delete nothing.
return {
  name = "storage-listing-fails",
  about = "When the disk cannot be listed, reconciliation counts an error and deletes nothing, until a listing "
    .. "succeeds.",
  phase = 3,
  params = { files = 8 },
  cluster = {
    writers = 2,
    readers = 1,
    config = {
      ["reconciliation.enabled"] = true,
      ["reconciliation.manifest_only_dry_run"] = false,
      ["reconciliation.grace_window_seconds"] = 3600,
    },
  },
  limit = "1d",

  run = function(c)
    local writer, other = c:node("writer-1"), c:node("writer-2")
    local orphans = c:flush{ files = 2 }
    c:flush{ files = c.params.files }
    c:settle("1m")
    -- Two files are deleted, and somebody copies them back to the disk of writer-2.
    for _, path in ipairs(orphans) do c:delete(path) end
    c:sleep("5s")
    for _, path in ipairs(orphans) do other:put(path, "1KiB") end
    c:check(c:reconcile(other, { act = true }).deleted == 0, "an orphan of unknown age was deleted")
    c:sleep("2h") -- longer than the grace period, so a run without errors would remove them

    other:disk{ list_error = 1 }
    local blind = c:reconcile(other, { act = true })
    c:check(blind.errors > 0, "a failed listing is not reported")
    c:check(blind.deleted == 0, "something was deleted after a failed listing")
    c:check(blind.orphan_manifest == 0, "files that could not be listed were counted as missing")
    c:check(#c:manifest() == c.params.files, "the manifest lost an entry")
    c:check(#other:files() == c.params.files + 2, "the disk lost a file")

    writer:disk{ list_error = 1 }
    c:check(c:reconcile(writer, { act = true }).orphan_manifest == 0, "the origin counts its own files as lost")
    writer:disk{ list_error = false }

    other:disk{ list_error = false }
    c:sleep("2h")
    local sound = c:reconcile(other, { act = true })
    c:check(sound.errors == 0 and sound.deleted == 2, "the orphans were kept after a successful listing")
    c:check(#other:files() == c.params.files, "an orphan is still there")
    c:check(other:holds_all() and writer:holds_all(), "a registered file was removed")
  end,
}
