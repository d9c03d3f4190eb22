-- Tests the table of Arc's versions.
local releases = require "sim.base.lua.releases"

for _, row in ipairs {
  { "26.05.1", "26.06.1", "26.06.1" },
  { "26.06.1", "26.06.3", "26.06.2" },
  { "v26.06.3-fips", "26.09.4", "26.09.1 26.09.2" },
  { "26.06", "26.09.1", "26.09.1" },
  { "arc", "arc-26.09", "26.09.2" },
  { "phase3", "27.01.1", "26.06.1 26.06.2 26.09.1 26.09.2" },
  { "26.06.2", "26.06.9" }, { "26.09.1", "26.09.1" }, { "26.09.2", "27.01.1" },
  { "26.05.1", "current" }, { "26.05.1", "latest" }, { "26.05.1" },
} do
  for old = 1, 2 do
    local crossed = releases.find_full_stop(row[old], row[3 - old])
    assert((crossed and table.concat(crossed, " ")) == row[3], ("%s, %s"):format(row[1], row[2]))
  end
end

for _, facts in pairs(releases.by_name) do
  for _, version in ipairs { facts.first_version, facts.version } do
    local history = assert(releases.history(version))
    assert(history[#history].name == version, version .. " is not in the table")
  end
end
