-- A name of 253 bytes works on the node that writes the file, because its temporary name is short. A node that pulls
-- the file stages it under the same name plus ".part", which exceeds the file system's limit for one component. So the
-- file is registered but can never be replicated.
return {
  name = "reference-name-too-long-to-stage",
  about = "In `arc`, the suffix of a partial file pushes a long name over the file system's limit, so the "
    .. "file is never replicated.",
  params = { length = 253 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "converges" },

  run = function(c)
    local folder = "db/cpu/2026/04/11/16/"
    local path = folder .. string.rep("n", c.params.length - #".parquet") .. ".parquet"
    c:flush{ path = path }
    c:sleep("2m")
    c:check(c:node("writer-1"):has(path), "its writer could not store it")
  end,
}
