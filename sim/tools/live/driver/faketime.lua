-- Shifts the wall clock of a process with libfaketime, and detects programs on which that has no effect.
-- luacheck: read globals io
local faketime = {}

--- Adds the variables that preload the library, and make it read the offset from `clock_file`.
---@param variables table<string, string>
---@param library string
---@param clock_file string
function faketime.add_variables(variables, library, clock_file)
  variables.LD_PRELOAD = library .. ":" .. (variables.LD_PRELOAD or "")
  variables.FAKETIME_TIMESTAMP_FILE = clock_file
  variables.FAKETIME_NO_CACHE = "1"
  variables.FAKETIME_DONT_FAKE_MONOTONIC = "1"
  variables.FAKETIME_FORCE_MONOTONIC_FIX = "0"
  variables.NO_FAKE_STAT = "1"
  -- AddressSanitizer deadlocks if its allocator reads the clock while libfaketime initializes.
  variables.ASAN_OPTIONS = (variables.ASAN_OPTIONS or "")
    .. ":verify_asan_link_order=0:allocator_release_to_os_interval_ms=-1"
end

--- Returns a file below /proc/PID, or a part of it. Returns nil if it cannot be opened.
local function read_proc(pid, name, offset, length)
  local file <close> = io.open(("/proc/%s/%s"):format(pid, name), "rb")
  return file and (file:seek("set", offset) and file:read(length or "a") or "")
end

--- Go reads the clock without libc, even in a program that is linked with it. Its linker names sections `.go.*`.
local function is_go_program(pid)
  local has_read, names = pcall(function()
    -- elf(5): the header locates the section that holds the names of all sections.
    local sections, _, entry_bytes, _, index =
      select(4, ("c24 T T T c10 H H H"):unpack(read_proc(pid, "exe", 0, 64)))
    local entry = read_proc(pid, "exe", sections + index * entry_bytes, entry_bytes)
    local offset, length = ("T T"):unpack(entry, ("c8 T T"):packsize() + 1)
    return read_proc(pid, "exe", offset, math.min(length, 4096))
  end)
  return has_read and (names or ""):find(".go.", 1, true)
end

--- Returns why libfaketime does not control the wall clock of a running process or of a descendant, or nil.
---@param pid integer|string
---@return string?
function faketime.find_obstacle(pid)
  local obstacle
  local maps = read_proc(pid, "maps") -- A process that has ended has empty maps, and no clock.
  if is_go_program(pid) then
    obstacle = "it is written in Go"
  elseif maps ~= "" and not (maps and maps:find("/libfaketime", 1, true)) then
    obstacle = "it is linked statically, or LD_PRELOAD does not reach it"
  end
  for child in (read_proc(pid, "task/" .. pid .. "/children") or ""):gmatch("%d+") do
    obstacle = faketime.find_obstacle(child) or obstacle
  end
  return obstacle
end

return faketime
