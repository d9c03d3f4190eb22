-- A disk listing is compared with the manifest in pages of 1000, and their pages need not end at the same name: with
-- missing files the listing reaches further, with unregistered files less far. More files may be missing than the queue
-- holds, and a listing may fail. None of this may end this comparison, or prevent later ones.
return {
  name = "storage-vanished-among-thousands",
  about = "Files are removed from a running node's disk. It fetches them again, wherever they are in a manifest of several pages.",
  params = { files = 2100 },
  cluster = function(p)
    return { writers = 1, readers = 1, files = { count = p.files, bytes = 100 },
      config = { replication_queue_size = 8, health_check_interval = "60s" } }
  end,
  closing = "short",
  limit = "2h",

  run = function(c)
    local reader, files = c:node("reader-1"), c:manifest()
    local function vanish(rows, when)
      for _, row in ipairs(rows) do reader:remove(files[row].path) end
      c:sleep("5m")
      c:check(reader:holds_all(), "files are still missing " .. when)
    end

    vanish({ 1001, 2000, 2001, #files }, "after the first page")
    vanish({ 1, 1000, 1001, 1002 }, "at the end of a page")

    local many = {}
    for row = 950, 1050 do many[#many + 1] = row end
    vanish(many, "when more are gone than the queue takes")

    for row = 1, 10 do reader:put(files[row].path .. ".bak", 100) end
    vanish({ 992, 1000, 1995, #files }, "among unregistered files")

    reader:disk{ list_error = 1 }
    c:sleep("5m")
    reader:disk{}
    vanish({ 1, #files }, "after a listing has failed")
  end,
}
