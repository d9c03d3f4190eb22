-- The fields of results that users may rely on, for `replisim describe` and docs/reference/fields.md. Each section has
-- a title and rows of the form "names: meaning"; an indented line continues its row.
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"

local FIGURES = table.concat(list.map(outcome.DEFINITIONS, function(each)
  if each.key:find("^former_") then return "" end -- Only reports on old results have these.
  local name = ""
  if each.plus then
    name = (" The metric `%s`, which summaries print and limits and gates judge, is this number \z
      plus `outcome.%s`."):format(each.name, each.plus)
  elseif each.name then
    name = (" Limits call it `%s`."):format(each.name)
  end
  return ("outcome.%s: %s%s\n"):format(each.key, each.about, name)
end))

return {
  { "Output files", [[
index.html: a page that opens offline, from `--out DIR` of `run`, `report`, `explain` and `check`
visible.svg, visible-stages.svg, staleness, stages, distribution, .svg, .png: the plots of
  `run --out DIR`, which need gnuplot. `staleness` is the whole timeline of the run
report.md, over-time.svg, percentiles.svg: the report of `sweep --out DIR` or `report --out DIR` as
  Markdown, and its pictures
report.csv, scenario-NAME.html: that report as a table, and its page for each scenario
NODE.log: the last MiB of a real node's output, from `run --live DRIVER --out DIR`
FILE.jsonl, FILE.json: a trace of `run --trace FILE`, with one event on each line, or for Perfetto
FILE.db: the SQLite database of `sweep --db FILE`
check.json: the result of `replisim check`, as `--json` prints it; `--out DIR` writes it
]] },
  { "Summaries", [[
INTERRUPTED: SIGINT or SIGTERM stopped a sweep; the exit code is 130
warning: a caveat of the verdict, such as an assumption of the importer or the text of `c:warn`
mixed: a parameter of nemesis/everything.lua: the share of the seeds in which some or all nodes run
  an Arc release. The folder mixed/ has scenarios with several releases
tiny, siege, busy, short_limits: parameters of nemesis/everything.lua: the shares of the seeds with
  actions a few protocol steps apart, with faults that pile up on one node, with full links while
  pods are replaced, and with most limits of size and time lowered
core: a parameter of nemesis/everything.lua: the share of the suitable seeds that end with faults
  that stay outside a healthy majority
]] },
  { "result.json", [[
version: the version of this format, 2
scenario, about, seed, params: the scenario's name and description, the random seed, and the
  parameters. `params` has the keys of `--config` as `config.KEY`
release, releases, config: the cluster's release, all releases that ran, and the configuration keys
  that were set, without secrets
verdict, error: `pass`, `fail`, `undecided`, `error`, `measured` (with `--measure-only`), or in a
  live run `inconclusive`. `error` has the message of an error
reason: why the run failed or is undecided, or why it passed although something went wrong; else
  null
limits: by the name of each limit, `met`, `exceeded`, `untested`, or `undecided` if the value is
  only a lower bound, a wait timed out, or a reservation names the limit
reservations: `{code, text, undecided, limits}` for each thing that the run did not test. `limits`,
  if present, names the limits that the run cannot meet. `undecided` says what the reservation
  leaves undecided: `nothing`, the `run`, or for a limit of `--at-most` the whole `sweep`
reservations.from_s: the reservation does not apply to a window that ends before this time
reservations.true_refill_s, reservations.writes_per_s: with `less_data`, the least time in which a
  pod refills all data, and the highest load at which a run has all data
at_most: by the name of each limit, its value in seconds, bytes or as a count
default_limits: `{lost, never_visible}`: the numbers of writes that the default limits of 0 judge.
  The second omits lost writes. A field is absent if another limit has replaced its default
outcome: what clients got, with each write counted once; null without a verdict. A metric that was
  not measured is absent, and a time of null means never
]] .. FIGURES .. [[
outcome.broken, outcome.defects: the broken guarantees, and the known defects of Arc that cause
  `reason`. Only `run` without `--quiet` looks for defects
lower_bounds: an object whose keys are the metrics that are only lower bounds, so that their true
  values may be higher
warnings: the warnings, as sentences
previews: `{release, version, commit, text}` for each release whose model follows a commit of Arc's
  development branch. The JSON of other commands has this field too
manifests: only with `--manifests`. `digest` is a hash of what is simulated, and `fields` has those
  values as text. `not_simulated` has the items that `check` does not judge, and `mistakes` those
  with which pods would not work
repeat: the command that reproduces the run
fingerprint: a hash of all events, equal for the same program, scenario, parameters and seed
virtual_seconds, wall_seconds: the virtual time of the scenario's `run` function, and the real time
  of the run. Only the real time varies between identical runs
events, nodes, files: numbers of events, of nodes (replaced ones too), and of committed files
bytes_replicated, bytes_hashed: the bytes that nodes downloaded, and those that they hashed
guarantees: `{name, status}` for `kept`, `readable`, `nothing-else` and `available`. `status` is
  `held`, `broken` or `not-judged`. A broken guarantee also has `tolerated`, and is listed in
  `violations`
guarantees.cause, guarantees.reason: why it was not judged, as a code and as text: `unfinished`,
  `outside-judge`, `disabled`, `no-majority`, `no-room`, or outside the fault model `lost-logs`,
  `sole-voter`, `forced-cluster`, `restored-volume`, `twins`, `ignored-syncs`, `forged-command`,
  `replication-off`, `scrub-off` or `nodes-refuse`
guarantees.caveat: `excused-loss`, `partly-judged` or `after-recovery`, if the guarantee held but
  clients were affected
violations: `{property, rank, time_s, final_checks, node, pod, place, detail, tolerated}`.
  Violations with the same cause have the same `place`, and `tolerated` ones do not fail the run.
  The wording of `detail` may change
violations.known_in: the release of the node, if that release is known to violate the property
violations.subjects: `{files, nodes, log_entries}`, lists of what the violation is about
violations.message, violations.file, violations.line: the text of a failed `c:check` or `c:always`,
  or the summary of a wait that timed out. `file` and `line` locate a `c:check`
violations.no_leader: `{voters, available, permanent, why, text}`, if a wait timed out while no
  leader could be elected
violations.measure: the measure that exceeded its limit
states: with `run --at`, `{time_s, phase, nodes}` for each time. Each node has what that option
  prints, such as `{node, role, process, ready, leader, term, voters, applied_index, missing_count}`
reached, missed: the conditions of `c:sometimes` that were met, and those that were not
without, not_judged: the properties that `--without` skipped, and those that a live run cannot check
lag_seconds: the lag of all copies: `{count, p50, p90, p99, max}`, and a count for each value of
  `end` in lag.csv. `unbounded` counts the copies that never arrived
refill_seconds: like `lag_seconds`, for the copies that replaced lost ones
visible_seconds: like `lag_seconds`, for the time until each write was visible. Writes that never
  became visible or were never acknowledged count as `missing`. null in live runs
windows: `{name, from_s, to_s}`; the first, named "", is the whole scenario
lag_parts, stages: the lag by `{window, node, kind}`, and the time in each stage as `{window, node,
  stage, copies, seconds}`
visible_parts, visible_stages: the same for writes, by the window in which they were acknowledged
bands: in `visible_parts`, the visible writes in groups of similar times, the slowest first. A row
  has their number, and then their total microseconds in each stage, in the order of `visible.csv`
cut_short: in `visible_parts`, the writes whose rows were removed after a long wait, before they
  were visible. They count as `arrived`, so their time is a lower bound
slowest_write: `{node, writer, path, acknowledged_s, visible_s}` and its stages, or null. `node` is
  the last node to get the write, or one that lacks it
slow_copies: the 20 slowest copies: `{node, path, committed_s, lag_s, server, attempts}` and their
  stages
writes: numbers of writes: `{acknowledged, refused, unanswered, lost, unflushed}`. Here `refused`
  counts attempts, and `lost` only writes that never reached a file. `unflushed` writes were in a
  buffer or write-ahead log at the end. null in live runs
availability: the outages `no_reader`, `no_writer`, `no_leader` and `dead_endpoint`, in the form of
  those in `service`. null in live runs
load: for each window, `{window, files, files_per_s, bytes_per_s}` of the files that were offered.
  null in live runs
load.backlog: `steady`; `growing` at the end of the load; `unsettled` if a node was down or catching
  up; or `unknown` if the load was too short or paused too long
load.disturbed: true if a fault or a stopped node may explain the backlog, which then says nothing
  about capacity
load.cause, load.limit: why the backlog grows (`capacity`, `failures`, `fault` or `stall`), and the
  resource that was full, as `{kind, name, size, busy}` or null
recovery: the longest time from the loss or addition of a node's files until the backlog was back at
  its earlier level: `{node, bytes, from_s, seconds}`, or null. If the scenario ended first,
  `seconds` is null and `at_least_s` has the time so far
staleness: by node, in seconds: `{max, ready_max, behind, not_ready, down}`
transfers: `{server, puller, files, bytes, wasted_bytes, refused, broken, retries}` for the 200
  largest pairs, and one unnamed row for the rest
counters, metrics: the puller's counters by node, and `{count, last, max}` of each `c:metric`
cut_off: the pairs of nodes that could not communicate: `{nodes, releases, cause}`. `cause` is
  `release`, `secret`, `cluster-name`, `unknown-node` or `clock`
alone: the nodes that ran standalone or did not start: `{node, release, cause, note}`
unrecoverable: what the running nodes could not bring back, so that no property required it: `{what,
  reason, path, cluster}`. `what` is `leader`, `file`, or `files` for unlisted ones
lost: acknowledged, undeleted files that no disk has, or that no query will return: `{count, bytes,
  files}`. `files` has the first 1000, as `{path, size_bytes, time_s, node, cause, reason}`
lost.files.cause: `volume`, `restored`, `power`, `damaged`, `removed` (by the scenario), `deleted`
  (by the node), `overwritten`, `absent` (gone before the commit), `undone` (by a forced or restored
  cluster), `unregistered`, `stranded` (a disk still has it), or `reverted` (a deletion of its rows
  is lost)
lost.files.writes: the number of writes in a lost buffer, which counts as one file. Its `cause` is
  `buffer` (a crash without a write-ahead log), `shutdown` (no last flush), `flush-failed`,
  `wal-discarded` (by recovery), `wal-purged` (by a graceful stop), `wal-unsynced`, `wal-volume`,
  `wal-stranded` (on a retained claim), `wal-failed` (the append failed), `wal-stalled` (a crash
  before the append) or `wal-unread` (a read error in recovery)
service: what clients of the pods saw, in runs with controllers or `c:clients`
live: in a live run, `{driver, stall_s, compared}`. `stall_s` is the longest delay of a timer. With
  `--compare`, `compared` lists `{what, simulated, live, agrees}`
decisions: the random faults, which `--decisions` replays: `{index, kind, nodes, at_ns, for_ns,
  applied, lua}`. `lua` is code that injects the same fault
effects: what the faults, attacks and scheduled functions did, by the line of the scenario that
  asked for them: `{call, kind, nodes, file, line, count, unit, outcome}`. `accepted`, `refused` and
  `late` count the answers to an attacker. A `late` request was served, but only once and in order
vacuous: true if `c:nemesis` did nothing or no file was fetched, so that the run proves little
]] },
  { "service", [[
incomplete, no_reader, no_writer, no_leader: outages: `{seconds, longest_s, longest_from_s, at_end,
  lower_bound}`. `incomplete` also names the `pod` that answered longest with missing or doubled
  rows
pods: `{name, controller, role, node, incomplete_s, missing, doubled}`; `missing` and `doubled` are
  `{seconds, files_max}`
unregistered, avoidable_loss: `{count, bytes, pod, path}` of the acknowledged files that were never
  registered, and of the lost files that had time to be copied
]] },
  { "CSV files", [[
lag.csv: a row for each copy: `node`, `path`, `committed_s`, `lag_s`, `from_s`, `kind`, `end` and
  the stages
kind: lag starts at the commit (`lag`), the node's first start (`fill`), or a loss (`refill`)
end: `arrived`, `after_story` (in the final checks), `superseded`, `deleted`, `missing`, or
  `retired` (its node was removed first)
down, unheard, queued, failed, transfer, verify: the stages of a copy, in this order: the node was
  down, it had not learned of the commit, the file was queued, attempts failed, the file was
  transferred, and it was verified and stored
visible.csv: a row for each write: `node`, `path`, `acknowledged_s`, `visible_s`, `end` and the
  stages. `node` is the one that ended the wait
buffered, flushing, uncommitted: the stages of a write that precede those of a copy: it was in the
  writer's buffer, the writer was storing its file, and that file waited for the commit
staleness.csv: `node`, `time_s`, `staleness_s`: the corners of each node's curve
lanes.csv: each node's `state` over time: `down`, `not-ready`, `ready`, or `behind` (ready, but
  missing a file for more than a second)
usage.csv: `measure`, `kind`, `name`, and the mean `value` from `from_s` to `to_s`. The measures are
  `needed` and `copied` (bytes a second), `backlog` (bytes that running nodes are missing),
  `backlog_copies`, `uncommitted` (files), and `busy` (0 to 1) for the 40 busiest resources
faults.csv: `fault`, `node`, `detail`, `from_s`, `to_s`. Slow and lossy links are not listed.
  Attacks are `send`, `replay`, `flood`, `tamper` and `drop`; the `detail` of an answered request is
  `accepted`, `refused` or `late`
]] },
  { "Trace lines", [[
time_s, time_ns, number: the virtual time since the scenario's `run` function began, that since the
  set-up began, and the line number
name: a simulator event, or an observation of a node (`replisim list observations`), whose named
  fields end the line. Empty texts are omitted
note, mark: a line has one of these instead of `name` if it is not an event. A `mark` is a fault,
  such as `kill` or `partition-over`, or an annotation, such as `phase` or `window`
fault_id: the number that a fault's beginning and end share
node, peer, address, path, sha256, size_bytes, lsn: the nodes and the file version concerned
error, error_name: the number of an error, and its name, such as `TIMEOUT`
]] },
  { "Database tables", [[
run: one run, by `path` and `seed`. With --vary, `path` ends with the run's `--set` and `--config`.
  `end` is `pass` (even if `verdict` is `measured` or `undecided`), `fail`, `error`, `broken` (an
  internal error), `crash`, `timeout`, `memory`, `sanitizer`, `lost` (no result) or `inconclusive`.
  `error_kind` is the first line of `error` without numbers
violation, lag, counter, metric, stage, transfer, slow_copy, lag_part: as in result.json
visible, visible_part, visible_stage, writes, outage: `visible_seconds`, `visible_parts`,
  `visible_stages`, `writes` and `availability` of result.json. Live runs have no rows
service: the outages and numbers of files in `service`, by `name`, with `seconds` or `count`
outcome: the metrics of `outcome` in result.json. A percentile that is NULL means never if `timed`
  is above 0 and `former_late`, which only runs of versions 0.3.0 and 0.4.0 have, is NULL
guarantee, caveat: the `guarantees` of a run, by `name`
reservation, default_limit: the `reservations` and the `default_limits` of a run
document: the whole result.json of a run, in the column `result`
sweep: a sweep that wrote here, with its program, seeds, shard, times and `label`
param, decision, lost_file: views of the parameters, random faults and lost files of each run
failure, failure_group, lag_by_node: views of the failures, the failures by cause, and the lag by
  node
]] },
  { "report --json", [[
verdict: `pass`, `measured`, `fail`, `error`, `incomplete` or `undecided`
failing, accepted: what fails the gates, by its name for `--accept`, and what that option has
  accepted
unfinished: the inputs, including those of `--against`, whose sweep lacks runs or shards
limits: `{scenario, figure, at_most, worst, seed, repeat, exceeded, undecided}` for each
  `--at-most`, and for each default limit that is exceeded. `figure` is the name of the metric
scenarios: for each, `{scenario, path, params, seeds, copies, missing, lost_writes, releases,
  warnings}` and the fields below
scenarios.varied: the value of each key of `--vary` and `--by`, which `params` omits
scenarios.outcome: like `figures` in the `outcome` of `sweep --json`. With `--window`, it covers
  only the writes of that window
scenarios.lag: each percentile of all copies as `[value, low, high]`, with its 95 % interval. null
  means never if copies are missing, and else unknown
scenarios.visible: `{seeds, samples, missing, p50, p90, p99, max, stages, worst}`, with percentiles
  as in `lag`; null if no run recorded it
scenarios.no_reader, scenarios.no_writer, scenarios.incomplete, scenarios.unregistered: `{runs, max,
  seed, repeat}`: in how many runs the metric was above 0, and the worst; null if no run recorded it
scenarios.worst: `{seed, repeat}` of the run with the slowest copy
scenarios.lower_bounds: the names of the metrics whose values are only lower bounds
scenarios.load: `{backlog, files_per_s, bytes_per_s, capacity, limit}`, or null. `backlog` is
  `sustained`, `full` (steady, but without room), `unclear` (growing in at most half of the runs),
  `overloaded` or `unknown`. `capacity` is the estimated multiple of this load that the cluster
  carries
comparisons: with `--against`, `{scenario, seeds, rows}` for each table. A row is `{figure, unit,
  before, now, verdict, closed, repeat}`. `before` and `now` are means, and `closed` is true if the
  row fails its gate
changes: for each gate on a metric, or else for p50 and p99 of each delay: `{scenario, figure,
  before, now, change, change_is, verdict, closed}`. Here the values are medians of runs, and
  `change_is` is `factor` or `difference`
studies: with `--vary` or `--by`, for each scenario: `{scenario, params, keys, capacities, choices}`
capacities: if a key changes the load, its highest `sustained` value, the first `exceeded` one, and
  the resource that was full (`limit`)
choices: for any other `key`, the `value` with the lowest metric. `verdict` is `best` (clearly the
  lowest), `same` or `cannot tell`
]] },
  { "sweep --json", [[
summary: true on the last line, which has the fields below. Each earlier line is one run
runs, ends, stop: the number of runs, their numbers by `end` as in the table `run`, and why the
  sweep ended
verdict, exit_code: the first word of the summary, in lower case, and its exit code
undecided_runs: how many runs of `ends.pass` are undecided
manifests_digest: with `--manifests`, a digest of what is simulated of them, even with `--budget 0`
outcome: `{scenario, path, runs, figures}`, the worst harm first. `figures` has each metric of a
  run's `outcome` as `{median, worst, seed, runs, harmed_runs, lower_bound}`. null means never, and
  `harmed_runs` counts the runs with a value above 0. The sums that summaries print are
  `refused_or_unanswered` and `late_or_never_visible`
guarantees: `{name, status, cause, runs, scenario, seed, repeat}` for each guarantee and status,
  with the first such run. `status` is `broken`, `tolerated`, `held` or `not-judged`. The rows
  `unmet` and `caveat` count some of the `not-judged` and `held` runs again
groups: one for each cause of failure: `{end, property, rank, place, message, runs, scenario, seed,
  repeat}`
visible, lag, refill: by scenario: `{scenario, path, runs, p50, p99, max, missing, worst}`. The
  percentiles are those of the median run
unregistered, incomplete, no_reader, no_writer: the scenarios with unregistered files, or with this
  outage: `{scenario, path, runs, max, worst}`
lost: `{runs, files, bytes, writes, scenarios}`
missing_shards, not_reached: how many shards are absent or were interrupted, and the seeds that did
  not run
warnings: up to 100, as `{text, runs, scenario}`
]] },
  { "check --json", [[
version: the version of this format, 1
verdict: `pass`, `fail`, `undecided`, `incomplete` or `error`
command, seeds, folder: the command line, the seeds, and the output folder
stopped_by: `signal`, `budget` or `fail_fast`, if the check was stopped early
release, is_arc, counts, target: the release, whether it is Arc, and the numbers of nodes by role.
  `target` describes the manifests of `--to`
load: `{data_bytes, file_bytes, file_count, ingest_every_s, ingest_bytes, writes_per_s,
  measurements, disk_bytes_per_s, network_bytes_per_s, disk_iops, cache_bytes, window_bytes}`
cap: present if the operations ran with less than that load: the `{data_bytes, writes_per_s,
  measurements}` that they had at most
limits_s: the limits by measure. Those of an operation add its unavoidable downtime
visible_definition: 2, for the present definition of `visible`
not_judged: `{name, text, advice, file, line, is_accepted, digest, losses}`; `name` accepts it for
  good. A baseline accepts an item while its `digest` is the same and its `losses` do not grow
accept_names: for each name of a finding, item or row of a scenario, the word that `--accept` takes.
  With `--from` or a baseline, it can end in a digest of the edits
warnings, assumed, ignored: notes from reading the manifests
change: with `--from`, `{edits, is_simulated, restarted, defects_gone, defects_added}`. An edit is
  `{kind, name, path, action, before, after, file, line}`, and shows no secret
change.culprit: `{result, title, metric, edits}`: the edit that does the worst harm, in the
  operation or scenario `title`. `result` is `found`, `only_edit`, `no_single_edit`, `too_rare` or
  `stopped`
upgrade: with `--to` or `--from`, `{release_change, rollout_s}`. `release_change` is `none`,
  `reversible`, `one_way`, or `locked_out` for a downgrade that the cluster refuses. `rollout_s` is
  the time of the slowest rollout
operations: `{name, title, verdict, reason, reproduce, runs, seeds, failed_seeds, limits_s,
  symptoms}` and the metrics below, each from its worst run. `verdict` may also be `accepted`,
  `release`, `skipped` or `one_way`. `before` has the metrics with the manifests of `--from`, and
  `with_fixes` those with all fixes
lost_files, lost_buffers, lost_bytes, unregistered_files, unregistered_bytes: what an operation
  lost, and what it left unregistered
incomplete_s, no_reader_s, no_writer_s, no_leader_s, takes_s: the outages of an operation, and its
  duration
visible_s: `{p50, p90, p99, max}` of an operation, with false for never
symptoms: what went wrong in an operation: `{id, kind, is_failure, is_accepted, workload, pod,
  seconds, files, failed_seeds, sentence}`. `id` is `OPERATION/KIND/WORKLOAD`, and is stable between
  checks
symptoms.reason: why a symptom passes (`within_limit`, `accepted`, `as_before`, `too_rare`,
  `as_in_restart`, `in_release`) or fails (`over_limit`, `new`, `grown`, `maybe_grown`)
symptoms.baseline: the comparison with the baseline: `{status, before, after}`. The statuses `new`,
  `grown` and `unsure` (another failure ended the comparison) fail. The others are `listed`,
  `shared` (the baseline's manifests show it with other seeds) and `rare` (too few seeds show it)
baseline: `{path, inherited, conflicts}`: the file, the options that it supplied, and those with
  which it was not made
resolved: the ids in the baseline that no longer fail, unless they were rare or their limit is
  looser
findings: `{id, kind, operation, workload, sentence, symptoms, is_accepted, is_failing,
  failed_seeds, seed, reproduce}`. `is_failing` is true if the finding makes the exit code 1
findings.part, findings.defects: what the finding is due to (`manifests`, `release` or `undecided`),
  and the defects of Arc behind it, as `{name, text, fixed_in}`
findings.cause: `{text, file, line}`
findings.fix: `{text, changes, evidence, caution, apply, patches}`. For a Helm chart, `values` has
  `{text, lines}`
try_fixes: the command that prints the manifests with all patches
rollout: if the fixes restart pods, `{verdict, text, steps}`. `verdict` is `safe`, `needs_order`,
  `unsafe` or `unknown`, and each step is `{text, commands}`
]] },
}
