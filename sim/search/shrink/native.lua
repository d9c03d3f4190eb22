---@meta
-- Declares what C provides: the records of shrink.c, and the functions that passes.c registers as this module.

---@class shrink.Failure see struct shrink_failure
---@field is_crash boolean
---@field signal integer
---@field property string
---@field place string
---@field check string the message of a failed check of the script, or ""
---@field file string
---@field is_loss boolean
---@field limit? string the measure whose limit was exceeded

---@class shrink.Report see struct shrink_report
---@field config? table the member of result.json
---@field is_complete boolean
---@field is_script_error boolean
---@field has_target boolean
---@field failure? shrink.Failure
---@field time_s number
---@field node string
---@field detail string
---@field message string the detail without its position in the scenario file
---@field lost_count integer
---@field lost_s number
---@field lost string
---@field no_leader string why no leader could be elected after a timeout or in the final checks, or ""
---@field error string
---@field at_most string
---@field remarks remarks.Remarks

---@class shrink.Small see shrink_small_json; the search's input, and later its result
---@field path string
---@field seed string
---@field arguments {text: string} the arguments that reproduce the original run (sim/base/arguments.h)
---@field property? string the value of --property
---@field is_faults_only boolean
---@field failure shrink.Failure
---@field first shrink.Report the original run
---@field record string the record of the original run
---@field text string the small scenario
---@field last shrink.Report the run of the small scenario
---@field message string the message of the failure in that run
---@field fault_count integer
---@field kept_count integer
---@field is_cut_short boolean
---@field replay? shrink.Replay only with `is_faults_only`

---@class shrink.Replay
---@field text string the whole original run as a scenario
---@field kept integer[] the faults of that text (indexes in units.faults) that the small scenario still has

---@class shrink.Native
---@field call_kind fun(method: string): "fault"|"work"|"wait"|"time"|"judge"|"look"|"random"|"unknown"
---@field duration fun(text: string): integer? parses a signed duration to nanoseconds
---@field size fun(text: string): integer? parses a size to bytes
---@field range fun(text: string, kind: "duration"|"size"): integer?, integer? parses "1s..5s" or "1KiB..8KiB"
---@field is_arc_release fun(name: string): boolean
---@field read_source fun(path: string): string? returns nil if the file is unreadable or has a zero byte
local native = {}

return native
