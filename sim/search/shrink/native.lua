---@meta
-- Declares the records of a search, and the functions that shrink.c adds to this module.

---@class shrink.Failure how a run failed; two runs that fail alike have the same cause, as far as one can tell
---@field is_crash boolean
---@field signal integer 0 unless a signal ended the run
---@field property string
---@field place string
---@field check string the message of a failed check of the script, or ""
---@field file string the file that must be lost, or "" for any
---@field is_loss? boolean
---@field limit? string the measure whose limit was exceeded

---@class shrink.Report how a run ended; it describes the target if the run has it, and else its first failure
---@field is_complete boolean the run ended by itself
---@field ending? "pass"|"fail"|"error"|"broken"|"inconclusive"
---@field virtual_s number
---@field record_count integer the number of events
---@field control_count integer the controls that ran too
---@field config? table the member of result.json
---@field course? integer a hash of the kinds, nodes and errors of all protocol events, in their order
---@field symptoms table<string, boolean> all that went wrong (report.lua)
---@field is_of_arc? boolean the failure is a violation by a node of one of Arc's releases
---@field has_target boolean
---@field failure? shrink.Failure
---@field time_s number
---@field node string
---@field subjects { files: string[], nodes: string[], log_entries: integer[] }
---@field last_words? string the last line that a crashed run printed, such as a failed assertion
---@field detail string
---@field message string the detail without its position in the scenario file
---@field lost_count integer
---@field lost_s number
---@field lost string
---@field no_leader? { voters: integer, text: string } why none could be elected after a timeout or in the final checks
---@field error string
---@field at_most string
---@field remarks remarks.Remarks

---@class shrink.Small the search's input, and later its result
---@field path string
---@field seed string
---@field arguments {text: string} the arguments that reproduce the original run (sim/base/arguments.h)
---@field property? string the value of --property
---@field passes_with? string the value of --passes-with
---@field is_faults_only boolean
---@field is_no_loss boolean
---@field timeout_s number see struct shrink_request, as for the next two
---@field budget_s number
---@field cpu_max_s number
---@field jobs integer
---@field run_cpu_s? number the CPU time of the original run
---@field tries_max integer
---@field try_count integer
---@field run_count integer
---@field wall_s number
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

---@alias shrink.Job table the argument of shrink_simulate in trial.c
---@alias shrink.Facts table its result

--- `is_needed` is asked once before each job starts, `work` runs it in a worker, and `ended` gets what that returned.
--- `is_dropped` kills a job, and `is_stopped` all of them. `start_error` is set if a process cannot be started.
---@alias shrink.Pool table

---@class shrink.Native
---@field run_pool fun(pool: shrink.Pool, count: integer, timeout_s: number): boolean returns false if it was stopped
---@field simulate fun(job: shrink.Job): shrink.Facts
---@field witness fun(witness: table, ...): shrink.Facts see run_with_witness in explain.c
---@field run_other_program fun(text: string?): string? see shrink_run_other_program in trial.h
---@field tables fun(): table the module "replisim.tables"
---@field open_record fun(): string? records runs from now on, or returns an error
---@field close_record fun(): string
---@field hash fun(text: string): integer
---@field now fun(): number
---@field cpu_s fun(): number the CPU time of this process, and of the workers that have ended
---@field is_interrupted fun(): boolean
---@field show_progress fun(phase: string, fault_count: integer, run_count: integer, run_s: number)
---@field call_kind fun(method: string): "fault"|"work"|"wait"|"time"|"judge"|"look"|"random"|"unknown"
---@field duration fun(text: string): integer? parses a signed duration to nanoseconds
---@field size fun(text: string): integer? parses a size to bytes
---@field range fun(text: string, kind: "duration"|"size"): integer?, integer? parses "1s..5s" or "1KiB..8KiB"
---@field is_arc_release fun(name: string): boolean
---@field read_source fun(path: string): string? returns nil if the file is unreadable or has a zero byte
local native = {}

return native
