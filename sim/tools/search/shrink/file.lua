-- Builds the output file of `replisim shrink`: a header comment, and the shrunk scenario with the original's warnings.
local recording = require "sim.tools.search.shrink.recording"

local file = {}

local MESSAGE_BYTES_MAX = 400
local WARNINGS_MAX = 32 -- as many as a run keeps
local RUN = "\n  run = function(c)"

local function format_comment_line(template, ...)
  return "-- " .. template:format(...):gsub("%c", " ") .. "\n"
end

local function shorten(text)
  return #text > MESSAGE_BYTES_MAX and text:sub(1, MESSAGE_BYTES_MAX) .. "..." or text
end

local function describe_verification(small)
  local likeness = small.failure.is_crash and "it crashes with the same signal as the original"
    or "it fails like the original"
  return ("verified: %s%s"):format(likeness, small.passes_with
    and ", and passes with " .. small.passes_with
    or "; not verified: that it passes without the defect (see --passes-with)")
end

--- Restores the calls of c:warn, which the search removes because no failure depends on them. They go to the top of
--- `run`, or into a wrapper if that function is written in another way.
local function restore_warn_calls(small)
  local text, is_seen, calls = small.text, {}, {}
  for _, source in ipairs(recording.read(small.record).warnings) do
    local call = source:gsub("^[%w_]+", "c") -- A warning belongs to the run, whichever cluster gave it.
    local is_new = not is_seen[call] and not text:find(call, 1, true)
    if is_new and #calls < WARNINGS_MAX then calls[#calls + 1] = "\n    " .. call end
    is_seen[call] = true
  end
  if #calls == 0 then return text end
  local _, last = text:find(RUN, 1, true)
  if last and not text:find(RUN, last, true) then
    return text:sub(1, last) .. table.concat(calls) .. text:sub(last + 1)
  end
  return ([[
local small = (function()
%s
end)()

local run = small.run
function small.run(c, ...)%s
    return run(c, ...)
end
return small
]]):format(text, table.concat(calls))
end

---@class shrink.Written: shrink.Small
---@field own_arguments {text: string} the arguments that run the written file
---@field out? string its path

---@param small shrink.Written
---@return string
function file.text(small)
  local failure, last = small.failure, small.last
  local node = last.node ~= "" and last.pod .. ": " or ""
  local caveat = "; the search was stopped early, so fewer may be enough"
  return table.concat {
    failure.is_crash and format_comment_line("The program crashes: %s", last.error)
      or format_comment_line("%s is violated at %s", failure.property, failure.place),
    last.detail ~= "" and format_comment_line("%s%s", node, shorten(small.message)) or "",
    format_comment_line("shrunk from: replisim run %s", small.arguments.text),
    format_comment_line("faults left: %d of %d%s", small.kept_count, small.fault_count,
      small.is_cut_short and caveat or ""),
    format_comment_line("%s", describe_verification(small)),
    format_comment_line("reproduce: replisim run %s", small.own_arguments.text),
    restore_warn_calls(small),
  }
end

--- Returns the output of --json. The metatable gives the order of its members (sim/base/lua/json.lua).
---@param small shrink.Written
---@return table
function file.summary(small)
  local failure, remarks = small.failure, small.first.remarks
  return setmetatable({
    property = failure.property, place = failure.place, crash = failure.is_crash,
    decisions = small.fault_count, kept = small.kept_count, trials = small.try_count,
    runs = small.run_count, wall_seconds = small.wall_s, cut_short = small.is_cut_short,
    out = small.out, ["repeat"] = "replisim run " .. small.own_arguments.text,
    releases = remarks.releases, previews = remarks.previews, warnings = remarks.warnings,
    passes_with = small.passes_with,
  }, {
    "property", "place", "crash", "decisions", "kept", "trials", "runs", "wall_seconds",
    "cut_short", "out", "repeat", "releases", "previews", "warnings", "passes_with",
  })
end

return file
