-- c:manifest() is read page by page from a list that is kept sorted. It is compared with a freshly built list, after
-- files were added before, between and after the others, deleted, and added again.
return {
  name = "pages",
  about = "The committed files are listed in order after each change.",
  cluster = { writers = 1, readers = 0 },
  closing = "short",

  run = function(c)
    local writer, paths = c:node("writer-1"), {}

    local function compare()
      c:settle()
      table.sort(paths)
      local listed = c:manifest()
      c:check(#listed == #paths, "each file is listed once")
      for place, file in ipairs(listed) do c:check(file.path == paths[place], "in the order of paths") end
    end

    for _, measurement in ipairs{ "m", "z", "a", "n" } do
      for _, path in ipairs(writer:flush{ files = 70, bytes = 10, measurement = measurement }) do
        paths[#paths + 1] = path
      end
      compare()
      local path = table.remove(paths, 3)
      c:delete(path)
      compare()
      paths[#paths + 1] = writer:flush{ path = path, bytes = 10 }[1]
      compare()
    end
    c:check(#paths == 280, "all files were stored")
  end,
}
