-- A writer holds many small files when a fresh reader joins and pulls them all. The benchmark measures the time
-- difference to the same run without that reader.
return {
  name = "bench-catchup",
  about = "A fresh reader pulls many small files; timed by bench_pull.",
  params = { files = 10000, bytes = "1KiB", pull = true },
  cluster = function(params)
    return { writers = 1, readers = 1, files = { count = params.files, bytes = params.bytes } }
  end,
  closing = "short",

  run = function(c)
    if c.params.pull then
      c:add{ role = "reader" }
    end
    c:settle("30m")
  end,
}
