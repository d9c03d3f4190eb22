-- Checks that every scenario call and fault has an effect. Each test case (row) runs with and without its call, and
-- names the two expected results. If no row is selected, the names of all rows are printed.
local rows, names = {}, {}

-- Adds a row. `fn(c, with)` returns the observed result. `more` may have `cluster` and other sections, and `violates`:
-- the property that must be violated when `with` is true, whatever `fn` returns. `at_most` has the limits for that run.
local function row(name, yes, no, fn, more)
  assert(rows[name] == nil, name .. " is there twice")
  assert(tostring(yes) ~= tostring(no) or (more and (more.violates or more.elsewhere)), name .. " shows nothing")
  rows[name] = { yes = tostring(yes), no = tostring(no), fn = fn, more = more or {} }
  names[#names + 1] = name
end

for _, part in ipairs{ "_matters_cluster", "_matters_node", "_matters_network", "_matters_hostile", "_matters_kubernetes" } do
  require(part)(row)
end

local function row_section_getter(key, default)
  return function(params)
    local of = rows[params.row]
    return of and of.more[key] or default
  end
end

return {
  name = "matters",
  about = "Each call and each fault changes what is seen.",
  params = { row = "", with = true },
  cluster = row_section_getter("cluster", { writers = 1, readers = 2 }),
  network = row_section_getter("network"),
  storage = row_section_getter("storage"),
  closing = "short",
  expect = function(params)
    local of = rows[params.row]
    local more = params.with and of and of.more or {}
    if more.violates then return { violates = more.violates } end
    return { accept = { "arc" }, at_most = more.at_most }
  end,
  run = function(c)
    if c.params.row == "" then
      for _, name in ipairs(names) do print(name) end
      return
    end
    local of = assert(rows[c.params.row], "no such row")
    local seen = tostring((of.fn(c, c.params.with)))
    local wanted = c.params.with and of.yes or of.no
    if not (of.more.violates or of.more.elsewhere) then
      c:check(seen == wanted, ("%s is seen, not %s"):format(seen, wanted))
    end
  end,
}
