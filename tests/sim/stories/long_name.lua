-- A flush refuses a file whose generated name is longer than a path may be, even if the release checks no paths.
return {
  name = "long-name",
  run = function(c)
    local paths = c:flush{ files = 1, bytes = "1KiB", database = ("d"):rep(5000) }
    c:check(#paths == 0, "nothing was stored")
  end,
}
