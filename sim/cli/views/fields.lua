-- The fields of results, for `replisim describe` and docs/reference/fields.md. Each section has a title and rows of
-- the form "names: meaning"; an indented line continues its row.
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"

local FIGURES = table.concat(list.map(outcome.DEFINITIONS, function(each)
  local name = each.name and (" Limits and gates call it `%s`%s."):format(each.name,
    each.plus and ("; they and summaries add `%s` to it"):format(each.plus) or "")
  return ("outcome.%s: %s%s\n"):format(each.key, each.about, name or "")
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
  actions a few protocol steps apart, with one long fault, with full links while pods are replaced,
  and with most limits of size and time lowered
core: a parameter of nemesis/everything.lua: the share of the suitable seeds that end with faults
  that stay outside a healthy majority
]] },
  { "result.json", [[
version, closing: 2; `full` or `short`
scenario, seed, params: what ran; `params` has the keys of `--config` as `config.KEY`
about: the scenario's `about`, or null
release, releases, config: the cluster's release; all that ran; the keys that were set, without
  secrets
verdict, error: `pass`, `fail`, `undecided`, `error`, `measured` (with `--measure-only`), or in a
  live run `inconclusive`; the text of an error
limits: by the name of each limit, `met`, `exceeded`, `untested`, or `undecided` if the value is
  only a lower bound or a wait timed out
at_most: by the name of each limit, its value in seconds, bytes or as a count
default_limits: `{lost, never_visible}`: the writes that the default limits of 0 judge. The second
  omits lost writes. A member is absent if a limit has replaced that default
judges_clients: whether the scenario has `expect.judge = "clients"`
reason: why the run failed or is undecided, or why it passed although something went wrong;
  else null
outcome: what clients got, with each write counted once; null without a verdict. A metric that was
  not measured is absent, a time of null means never, and `lower_bounds` names those that
  may be higher
]] .. FIGURES .. [[
outcome.held_up: if writes were late, what limited the copy that the slowest waited for: `{cause,
  limit, slow_disk, failing}` as in `load`, or an empty object
outcome.broken, outcome.defects, outcome.is_unfinished: the broken guarantees; the known defects
  behind the reason; without any, whether their search was cut short or confirmed no suspect. Only
  `run` without `--quiet` stores the last two
outcome.is_partial: present if other violations of the reason's kind remain without those defects
previews: `{release, version, commit, text}` for each release whose model follows a commit of Arc's
  development branch. `text` is also a warning. The JSON of `sweep`, `report`, `matrix`, `shrink`,
  `explain` and `check` has this member too
warnings, warnings_first: sentences; how many of them qualify the verdict, and so come first
warning_parts: `[before, name, after]` by the text of each warning that contains a name. Summaries
  fold the warnings that differ only in the name
manifests: only with `--manifests`. `digest` is a hash of what is simulated. `fields` has its values
  as text, by `WORKLOAD FIELD` or by the name of a field of the cluster. `not_simulated` has the
  items that `check` does not judge, and `mistakes` those with which pods would not work
repeat, arguments: the command that reproduces the run; its `{command, path, options, text}`
fingerprint: a hash of all events, equal for the same program, scenario, parameters and seed
virtual_seconds, wall_seconds: virtual time of `run`; real time, the only value that varies
events, nodes, files: numbers of events, of nodes (replaced ones too), and of committed files
bytes_replicated, bytes_hashed: bytes that nodes downloaded; that they hashed
guarantees: `{name, status}` for `kept`, `readable`, `nothing-else` and `available`. `status` is
  `held`, `broken` or `not-judged`. A broken guarantee has `tolerated`, and is also a violation at
  the place `guarantee/CODE`
guarantees.cause, guarantees.reason: why it was not judged, as a code and as text: `unfinished`,
  `outside-judge`, `disabled`, `no-majority`, `no-room`, or outside the fault model `lost-logs`,
  `sole-voter`, `forced-cluster`, `restored-volume`, `twins`, `ignored-syncs`, `forged-command`,
  `replication-off`, `scrub-off` or `nodes-refuse`
guarantees.left_model_s, guarantees.unmet: when the run left the fault model; what did not hold
  although the guarantee was not judged. Each is absent if it does not apply
guarantees.caveat: `excused-loss`, `partly-judged` or `after-recovery`, if the guarantee held but
  clients were affected. The fields of the next four rows give the facts, where they apply
guarantees.lost: `{count, bytes, writes, on_claims, by_fault, by_timeout}`: the lost files and
  buffers, the writes in those buffers, how many are stranded on claims, and whether a fault, or a
  stop that ran out of time, excuses any of them
guarantees.invisible_s, guarantees.wrong_rows_s, guarantees.refused: the time of the slowest
  visible write; the longest that ready nodes returned deleted or damaged rows; refused writes
guarantees.unjudged_writes, guarantees.unjudged_nodes, guarantees.lacks: the writes that only nodes
  which are down have; the nodes without room; `copy`, `writer` or `reader` if none was running
guarantees.incomplete, guarantees.no_writer, guarantees.no_reader, guarantees.behind_s: outages as
  in `service`; the greatest staleness of a ready node. `violated` names a property that saw wrong
  answers. If an outage outlasted the scenario, a check `held_after_s` later found it over
guarantees.starts: for `readable`, `{judged, excused, not_judged}`: the processes that were judged
  when they became ready, those of them that lacked an excused write, and the others
violations: `{property, rank, time_s, final_checks, node, pod, place, detail, tolerated}`. `place`
  is equal for equal causes; `tolerated` ones do not fail the run. `detail` is for people; programs
  should read the following fields, which only some violations have
violations.is_expected: true if `expect.violates` requires the violation
violations.is_default: true if a run that would otherwise pass exceeded a default limit
violations.known_in: the release of the node, if that release is known to violate the property
violations.subjects: `{files, nodes, log_entries}`, lists of what the violation is about
violations.message, violations.file, violations.line: the text of a failed `c:check` or `c:always`,
  or the summary of a wait; the position of a `c:check`
violations.wait, violations.awaited: the kind of a wait that timed out; what it waited for. That is
  the scenario's text for `condition`, nothing for `unnamed`, a call for `call`, a controller for
  `rollout` and `deadline`, a node for `rotate` and `successor`, and seconds for `limit`
violations.awaited_pod: the pod of that node, if it has one
violations.missing, violations.blocking_pod, violations.failing: a list of what the wait was
  missing; the pod that blocked it; the properties that did not hold
violations.no_leader: `{voters, available, permanent, why, text}`, if no leader could be elected
  when the wait timed out
violations.notes: the end of a wait's `detail`, about the leader, full volumes and refused peers
violations.measure: the measure that exceeded its limit
states: with `run --at`, `{time_s, phase, nodes}` for each time. `phase` is `scenario`,
  `final_checks`, or `over` if the run had ended at `end_s`. The next rows describe each of `nodes`
states.node, states.role, states.process: the node, with its `release`, `cluster` and `pod`; its
  role; `up`, `booting`, `paused`, `stopping`, `down`, or `gone` if another node has replaced it
states.ready, unready_reason, joined: whether the node is ready; why not; whether it has joined
leads, states.leader, term, voter, voters, primary, compactor, unhealthy_peers: what a running node
  believes about the cluster. `leader`, `primary` and `compactor` are absent if it knows none
stored_index, applied_index, manifest_files: the last log entry on its disk; the last one that it
  has applied; the number of files in its manifest
missing_count, states.missing: committed files that its disk lacks; the first five, as `{path,
  copies, belief, pull, attempt, peer}`. `copies` are on nodes that are `up`, or `down`, or there
  are `none`. The node believes that the version is `unlisted`, `missing` or `present`. Its `pull`
  is `queued`, `checking`, `resolving`, `fetching` or in `backoff`
pulls_active, pulls_queued, registrations, serves: pulls that have a worker; that await their first
  attempt; own files that are not registered yet; files that it is sending
work, rescan_due, waiting_output: the kinds of its pending work; whether it will look for missing
  files again; the first merge output that waits to replace its sources
reached, missed: conditions of `c:sometimes` that were met; that were not
reach: counts of `{checked, faults, states, acks_sent, acks_received}`
without, not_judged: properties skipped by `--without`; those that a live run cannot check
lean: true if `check` skipped all properties but the guarantees, `last-copy` and those of the
  scenario itself; otherwise absent
visible_seconds: `visible` in the form of `lag_seconds`, with one sample for each write. Those that
  never became visible or were never acknowledged are `missing`. null in live runs
visible_parts, visible_stages: like `lag_parts` and `stages`, by the window of the acknowledgement,
  with an empty `node`. A part also has `{unacknowledged, late, slowest_s, cut_short, bands}` and
  its `course`
bands: the writes that became visible, in groups of similar times, the slowest first. A row has
  their number, and then their total microseconds in each stage, in the order of `visible.csv`
cut_short: the samples whose rows were removed after they had waited longer than `lag_tolerance`, or
  than all others. They count as `arrived`, so their time is a lower bound
lower_bounds: `{ceiling}` by the name of each metric that is only a lower bound; null is no ceiling.
  Those of refills are `refill.p50` to `refill.max`
measured: `{assisted, marks}`: whether the final checks ended a fault that can delay the cluster, or
  took over an unready pod; up to 60 stops and faults as `[time_s, kind, pod]`
course: `{slot_s, longest_us}` for `visible` and `lag`: the longest wait that began in each of up to
  64 slots of time, in microseconds. 0 means none, and null one that never ended. If there is a
  null, `ended_us` has the longest of the waits that ended
slowest_write: the slowest sample of `visible_seconds`: `{node, writer, path, acknowledged_s,
  visible_s}` and its stages, or null. `node` ended the wait, or lacks the write. `writer` is null
  if the write was never acknowledged
writes: numbers of writes: `{acknowledged, refused, unanswered, lost, unflushed, lost_by_cause}`,
  and whether `clients` sent them. `refused` counts attempts. Clients still waited for `unanswered`
  writes when the scenario ended. `lost` writes never reached a file, and
  `unflushed` ones were in a buffer or write-ahead log at the end. null in live runs
availability: the outages `no_reader`, `no_writer`, `no_leader` and `dead_endpoint` as in `service`,
  also without controllers; `primaries`; `leaders`; and `no_leader_since_s` if `no_leader` lasted
  to the end. null in live runs
primaries: `{from_s, to_s, node}` for each primary writer; in a gap there was none
load: for each of `windows`, `{window, files, from_s, to_s, files_per_s, bytes_per_s}` of the files
  that were offered, and the next seven rows. null in live runs
load.backlog, wasted, failed: `steady`; `growing` at the end of the load; `unsettled` if a node was
  down or catching up; or `unknown` if the load had fewer than 20 files or 20 s, or one pause for
  over half of its time, and then the next six rows are absent. `wasted` is the share of the run's
  received bytes that were discarded, and `failed` that of its fetches that broke off or timed out
load.disturbed: true if a fault or a stopped node may explain the backlog, which then says nothing
  about capacity
offered, carried, load.node: the rate and the throughput in the second half, as shares of the mean
  rate; the node that fell
  behind fastest, or null if the files waited for their commit
load.limit, hardware, next, resources: the full resource behind a `cause`, or null; the
  busiest link, disk or hashing; the busiest disk if that is a link, or the reverse;
  the five busiest resources. Each is `{kind, name, size, busy}`, for the
  second half of the load. `kind` is `link-out` or `link-in` of a node, `link`, `shared-link`,
  `zone-out`, `zone-in`, `disk`, `disk-operations`, `hash`, `workers` or `registrar`. `size` is the
  bytes a second of a link, the operations a second of a disk, or a number of workers
load.cause, failing, slow_disk: only if the backlog is growing or a resource is never idle:
  `capacity`, `failures`, `fault` or `stall` (results.md); the share of the workers' time that
  failed attempts took; the node on whose
  disk calls they spent most of their time although that disk was not full, or null
bursts, burst: only if the load had bursts: their number; and for one whose backlog drained,
  `{seconds, drain_s, cause, limit, failing, slow_disk}`. `drain_s` counts from its end
zone_bytes_per_s, machine: the traffic that left zones with a `zone_bandwidth`; what was simulated,
  in bytes and seconds: `{writers, readers, workers, link, zone_link, round_trip, window, write,
  read, iops, sync, cache}`
recovery: the longest time from the loss or addition of a node's files until the backlog was back at
  its earlier level: `{node, bytes, from_s, seconds, load_ended_s}`, or null. `seconds` is null if
  it was not by the end of the scenario, and `at_least_s` then has the time so far.
  `load_ended_s` is set if the load ended first, that long after `from_s`
refill_seconds: like `lag_seconds`, for the copies that replaced lost ones
lag_seconds: all copies: `{count, unbounded, p50, p90, p99, max}` and a count for each `end`.
  `unbounded` equals `missing`
windows: `{name, from_s, to_s}`; the first, named "", is the whole scenario
lag_parts: lag by `{window, node, kind}`; `buckets` lists `[upper bound, count]`, 32 an octave
stages: where the lag went: `{window, node, stage, copies, seconds}`
slow_copies: the 20 slowest: `{node, path, committed_s, from_s, lag_s, server, attempts,
  last_code}` and their stages. `lag_s` counts from `from_s`
staleness: by node, in seconds: `{max, max_at, ready_max, ready_max_at, behind, not_ready, down}`.
  If it was missing files at the end, `at_end` has its `staleness_s` and the time `after_s` until
  they arrived
transfers: `{server, puller, files, bytes, wasted_bytes, refused, broken, retries}` for the 200
  largest pairs, and one unnamed row for the rest
counters, metrics: the puller's counters by node; `{count, last, max}` of each `c:metric`
cut_off: pairs that could not communicate: `{nodes, releases, refused, cause, odd}`. The cluster
  continues without the `odd` nodes. `cause` is `release`, `secret`, `cluster-name`, `unknown-node`
  or `clock` (with `clock_off_s` and `tolerance_s`)
alone: nodes without a cluster: `{node, release, cause, note}`, `standalone` or `not-started`
unrecoverable: what the running nodes could not bring back, so that no property required it:
  `{what, reason, path, cluster}`. `what` is `leader`, `file`, or `files` for unlisted ones
lost: acknowledged, undeleted files that no disk has, or that no query will return, whatever the
  cause: `{count, bytes, files}`. The first 1000 have `{path,
  size_bytes, committed_s, time_s, node, cause, reason, cluster}`, and with controllers `{pod,
  had_time}`. `cause` is `volume`, `restored`, `power`, `damaged`, `removed` (by the scenario),
  `deleted` (by the node), `overwritten`, `absent` (gone before the commit), `undone` (by a forced
  or restored cluster), `unregistered`, `stranded` (a disk has it; `time_s` is the end of the
  scenario), or `reverted` (a deletion of its rows is lost)
lost.files.on_claim, lost.on_claims: present if the claim of a pod that was scaled in has the rows,
  in which case `time_s` is when that pod ended; `{count, bytes}` of all such entries
lost.files.shutdown_timeout_s: present if that limit ended the handover of `current` although a peer
  could have taken the file
lost.files.writes: the number of writes in a lost buffer, which counts as one file. Its `cause` is
  `buffer` (a crash without a write-ahead log), `shutdown` (no last flush), `flush-failed`,
  `wal-discarded` (by recovery), `wal-purged` (by a graceful stop), `wal-unsynced`, `wal-volume`,
  `wal-stranded` (on a retained claim), `wal-failed` (the append failed),
  `wal-stalled` (a crash before the append) or `wal-unread` (a read error in recovery)
service: what clients of the pods saw, in runs with controllers or `c:clients`. Clients make each
  node without a controller a pod, whose `controller` is ""
live: `{driver, stall_s, compared}`: the longest delay of a timer, and with `--compare` a list of
  `{what, simulated, live, agrees}`
t_conv_s: the time that `converges` allowed; 0 without final checks
decisions: random faults: `{index, nemesis, kind, variant, nodes, left, values, path, at_ns, for_ns,
  applied, lua}`. The first `left` nodes are one side of a partition; `lua` injects the same fault
effects: what the faults, attacks and scheduled functions did, by line and kind: `{call, kind,
  nodes, file, line, count, unit, outcome, prevented, warning}`, as in 12 `answer` `forged`. `call`
  is null for faults that no line asked for. `prevented`: a call returned nil and a reason.
  `accepted` and `refused` count the answers to an attacker, if there were any
vacuous: true if `c:nemesis` did nothing or no file was fetched, so that the run proves little
]] },
  { "service", [[
incomplete, no_reader, no_writer, no_leader: outages: `{seconds, longest_s, longest_from_s, first_s,
  at_end, after_s, lower_bound}`. `after_s` is the part of `seconds` that came after the scenario.
  `incomplete` names the `pod` that answered longest with missing or doubled rows
lag_tolerance_s: the value of `expect.lag_tolerance`
pods: `{name, controller, role, node, incomplete_s, missing, doubled, lane}`; `missing` and
  `doubled` are `{seconds, files_max}`. With `c:clients`, `queried` says whether they query the pod
names: an object with the name of each node's latest pod, by node id
lane: up to 200 of `{from_s, to_s, state}`. The states are `answering`, `down`, `unready`,
  `refusing` (by the query gate), `doubled` and `missing`; merged entries get the later state
leaders: up to 200 of `{from_s, to_s, pod}`; in `availability`, with `node` in place of `pod`
steps: `{at_s, text, pod}` for each call of `c:step`, if there is any
unregistered, avoidable_loss: `{count, bytes, pod, path}` of acknowledged files that were never
  registered;
  of lost files that had time to be copied. If some are buffers, also `{buffers, writes}`
lost_times, unregistered_times: up to 100 of `{at_s, pod}`: the loss of a file or buffer; the
  acknowledgement of a file that was never registered
no_reader_periods, no_writer_periods: up to 100 of `{from_s, to_s, state}`; the state is `outage`
]] },
  { "CSV files", [[
lag.csv: a row for each copy: `node`, `path`, `committed_s`, `lag_s`, `from_s`, `kind`, `end` and
  the stages
kind: lag starts at the commit (`lag`), the node's first start (`fill`), or a loss (`refill`)
end: `arrived`, `after_story` (in the final checks), `superseded`, `deleted`, `missing`, or
  `retired` (its node was removed first)
down, unheard, queued, failed, transfer, verify: the stages of a copy: the node was down; had not
  learned of the commit; the file waited; attempts failed; it was transferred; verified and stored
visible.csv: a row for each write: `node`, `path`, `acknowledged_s`, `visible_s`, `end` and the
  stages. `node` is the one that ended the wait
buffered, flushing, uncommitted: the stages of a write that precede those of a copy: it was in the
  writer's buffer; the writer was storing its file; that file waited for the commit
staleness.csv: `node`, `time_s`, `staleness_s`: the corners of each node's curve
lanes.csv: each node's `state` over time: `down`, `not-ready`, `ready`, or `behind` (ready, but
  missing a file for more than a second)
usage.csv: `measure`, `kind`, `name`, and the mean `value` from `from_s` to `to_s`. The measures are
  `needed` and `copied` (bytes a second), `backlog` (bytes that running nodes are missing),
  `backlog_copies`, `uncommitted` (files), and `busy` (0 to 1) for the 40 busiest resources
faults.csv: `fault`, `node`, `detail`, `from_s`, `to_s`. Slow and lossy links are not listed.
  Attacks are `send`, `replay`, `flood`, `tamper` and `drop`; the `detail` of an answered request is
  `accepted` or `refused`
]] },
  { "Trace lines", [[
time_s, time_ns, number: virtual time since `run` began; since the set-up began; line number
name: a simulator event, or an observation of a node (`replisim list observations`), whose named
  fields end the line. Empty texts are omitted
note: instead of `name`: other input of the fingerprint
mark: instead of `name`, and not in the fingerprint: a fault (`kill`, `partition-over`), `decision`,
  `release`, `phase`, `window`, `kubernetes`, `serving`, `replaced`, `rest` or `gone-CAUSE`;
  `limited` begins a trace that lacks events, and its `text` has the options
fault_id, settings: the number that a fault's beginning and end share; its `key` and `value` pairs
node, peer, address, path, sha256, size_bytes, lsn: the nodes and the file version concerned
stamp_unix_ns: when the origin made the registration, by its own clock
code, error, argument, value, value2, words, text: details; a `text` above 512 bytes is cut, and has
  `length` and `digest`
error_name: the name of `error`, such as `TIMEOUT`; the trace for Perfetto has it in `error`
]] },
  { "Database tables", [[
run: one run, by `path` and `seed`. With --vary, `path` ends with the run's `--set` and `--config`.
  `end` is `pass` (even if `verdict` is `measured` or `undecided`), `fail`, `error`,
  `broken` (an internal error), `crash`, `timeout`, `memory`, `sanitizer`, `lost` (no result) or
  `inconclusive`. `error_kind` is the first line of `error` without numbers
violation, lag, counter, metric, stage, transfer, slow_copy, lag_part: as in result.json
visible, visible_part, visible_stage, writes, outage: `visible_seconds`, `visible_parts`,
  `visible_stages`, `writes` and `availability`. Live runs have no rows
per_node, per_node_part, per_node_stage: the metric `per_node` of stored results of version 1. Other
  runs have no rows
service: the outages and numbers of files in `service`, by `name`, with `seconds` or `count`
outcome: as in result.json, without `held_up` and the defects. A quantile that is NULL means never
  if `timed` is above 0 and `former_late` is NULL
lower_bound, measured, course: as in result.json
guarantee, caveat: the `guarantees` of a run, by `name`
stretch, presence: the windows of a run; how long each node was down, unready or behind
remark, document: `reason`, `releases` and `warnings` of a run; its whole `result`, and `extra`
sweep: a sweep that wrote here, with its program, seeds, shard, times and `label`
reach, reached, param, decision, lost_file, lag_bucket, novelty, cell: views of the documents
failure, failure_group, lag_by_node: views that summarize
]] },
  { "report --json", [[
scenarios: for each, `{scenario, path, params, value, seeds, without_result, copies, missing,
  stages, nodes, slow_copies, transfers, releases, warnings, notes, refill_p99, refill_max,
  lost_writes}` and the next eight rows
scenarios.varied: the value of each key of `--vary` and `--by`, which `params` omits
scenarios.visible: `{seeds, samples, missing, p50, p90, p99, max, stages, worst}`, with quantiles as
  in `lag`; null if no run recorded it
scenarios.per_node: likewise for the metric `per_node`; absent unless some result has version 1
scenarios.no_reader, scenarios.no_writer, scenarios.incomplete, scenarios.unregistered: `{runs, max,
  seed, repeat}`: in how many runs the metric was above 0, and the worst; null if no run recorded it
lag, median_run: `[value, low, high]` (95 % interval) over all copies; of the median run. null means
  never if copies are missing, and else unknown
run_range: `[median, least, greatest]` of single runs
worst: `{seed, repeat}` of the run with the slowest copy
troubles: `{runs, files, seed, repeat}` for `lost`, `failed` and `without_result`
comparisons: `{scenario, old, seeds, ended_early, rows}` for each table of a comparison. A row is
  `{figure, part, unit, before, now, verdict, closed, probability, seeds_needed, repeat}`; `closed`
  fails its gate. `before` and `now` are means, and `part` names a guarantee, a property or a
  kind of check.
  `ended_early` counts the runs that a failed wait ended, on the side with fewer of them
tested_before, tested_now, allowance: of a row: `{value, never_count}` as in its table, and by how
  much the value may rise. With the unit `share`, these are counts
newly_failing, not_compared: the scenarios that fail `--gate all` because a seed newly fails on
  `current` or the manifests have a new mistake; because they run on only one side's manifests
verdict, failing, accepted: `pass`, `measured`, `fail`, `incomplete` or `undecided`; the names for
  `--accept` of what fails the gates; those that `--accept` has accepted
unfinished: the inputs, including those of `--against`, whose sweep lacks runs or shards
more_seeds: `{label, text}` for each command that repeats an undecided gate with more seeds
changes: for each gate on a metric, or else for p50 and p99 of each delay: `{scenario, figure,
  before, now, change, change_is, pairs, verdict, closed, probability, seeds_needed}`. The verdict
  is that of the row. `before`, `now` and `change` are medians of runs; `change_is` is `factor` or
  `difference`
pooled_before, pooled_now: of a change: lag and visible over all copies of the compared runs
differences: `{name, before, now}` for what the two sides ran with
scenarios.load: `{backlog, runs, growing_runs, files_per_s, bytes_per_s, capacity, limit, busiest}`,
  or null. `backlog` is `sustained`, `full` (steady, but without room), `unclear` (growing in at
  most half of the runs), `overloaded` or `unknown`. `capacity` is the estimated multiple of this
  load that the cluster carries. `cause`, `zone_bytes_per_s` and `machine` are as in a result
scenarios.recovery: `{seconds, runs, unfinished_runs, unfinished_s}`: the median of the runs that
  recovered under load, as in `lag`; how many did not, and the least time that they had taken
  when the load or the scenario ended
studies: with `--vary` or `--by`, for each scenario: `{scenario, params, keys, capacities, choices}`
capacities: along the key that changes the load, `with` each value of the other: the highest
  `sustained` value, the first `exceeded` one, the `limit`, and an estimate of the highest load as
  `files_per_s`, `bytes_per_s` and a value of the key (`estimate`). `unjudged` values had too short
  a load, or were unsettled
choices: along any other `key`: the `value` with the lowest `figure`, and the `verdict` on it:
  `best` (clearly the lowest), `same` or `cannot tell`.
  `others` are `{value, outcome, factor, seeds_needed}`.
  `excluded` values had failed runs or lost files, and `overloaded` ones a growing backlog
limits: `{scenario, figure, at_most, worst, seed, repeat, exceeded, undecided, lower_bound}` for
  each `--at-most`, and for each default limit that is exceeded
undecided: why a limit or change is: `lower bound`, `never arrived` or `absent`
scenarios.outcome: the `figures` of `sweep --json`; with `--window`, those of its writes
scenarios.lower_bounds: the names of the metrics whose values are only lower bounds
]] },
  { "sweep --json", [[
summary, runs, ends, stop: true on the last line; totals; why the sweep ended
verdict, exit_code: the first word of the summary, in lower case, and its exit code
undecided_runs, undecided: how many runs of `ends.pass` are undecided; `{scenario, path, runs,
  reason, repeat}` for each scenario of which all are
manifests_digest: with `--manifests`, a digest of what is simulated of them, even with `--budget 0`
outcome: `{scenario, path, runs, figures}`, the worst harm first. Each metric of a run's `outcome`
  is `{median, lower_bound, worst, worst_lower_bound, seed, runs, harmed_runs}`; null means never,
  and `harmed_runs` counts the runs with a value above 0. The sums
  that summaries print are `refused_or_unanswered` and `late_or_never_visible`
leaderless: the runs that ended unable to elect a leader, so that only safety was required
guarantees: `{name, status, cause, reason, runs}` for each guarantee and outcome, and `{scenario,
  seed, repeat}` of the first such run. `status` is `broken`, `tolerated`, `held`, `not-judged` (by
  `cause`) or `unmet`, whose runs also count as `not-judged`. The status `caveat` (by `cause`)
  counts some of the `held` runs again. Runs without a result are not counted
missing_shards: how many shards are absent or were interrupted, if runs are missing
reason, releases, warnings: of the worst run; of all runs; up to 100 `{text, first, runs, scenario}`
groups: one for each cause of failure: `{end, property, rank, place, message, runs, first,
  scenarios, path, scenario, seed, repeat, node, pod, detail, time_s, final_checks}`
visible, lag, refill: by scenario: `{scenario, path, runs, p50, p99, max, missing, worst}`;
  quantiles are those of the median run. `pooled_p50` and `pooled_p99` are over all copies
overloaded: the scenarios whose load made a backlog grow in `runs` of `all_runs`: `{scenario, path,
  runs, all_runs, limit, limit_runs}`. `limit` is the resource that was most often full, or null
varied: with --vary, each key's value as it was typed: in each run, and in each object that has a
  `scenario`
unregistered: the scenarios with such files: `{scenario, path, runs, max, worst}`
incomplete, no_reader, no_writer: the scenarios with this outage: `{scenario, path, runs, max,
  worst}`
lost: `{runs, files, bytes, writes, scenarios}`, each `{scenario, path, runs, files, writes, seeds,
  example, repeat}`
not_reached, never_reached_states: seeds that did not run; conditions of `c:sometimes` never met
reach, under_floor, novelty: the counts of `reach-floors`; those too low; states that were explored
each_step: `{is_proven, steps, runs, violating_runs, tolerating_runs}`
]] },
  { "check --json", [[
version, verdict, command, folder, seeds: 1; `pass`, `fail`, `undecided`, `incomplete` or `error`;
  what ran; the output folder
stopped_by, work: `signal`, `budget` or `fail_fast` if the answer is incomplete, whose verdict is
  then `fail`, `incomplete` or `error`; the `{runs, events}` of the whole check
release, release_title, is_arc, counts, target: the release and the nodes by role; those of `--to`
load: `{data_bytes, file_bytes, file_count, ingest_every_s, ingest_bytes, disk_bytes_per_s,
  network_bytes_per_s, disk_iops, cache_bytes, window_bytes, writes_per_s, measurements, defaults,
  texts}` from the options, and `{new_files_per_s, new_file_bytes, has_merges, merged_by,
  unmerged_files, walk_s}` from those and the manifests
is_standalone: clustering is off, so no operation has time without a leader or unregistered files
limits_s: the limits by measure. Those of an operation add its unavoidable downtime
visible_definition: 2, for the present definition of `visible`
is_exact, is_strict, fail_on: `--exact` was given; `--no-strict` was not; `all` or `manifests`
cap: present if the operations had less than the true load. `{data_bytes, writes_per_s,
  measurements}` are the most that any but the rollout had, where that is less. `{refill_bytes,
  true_refill_s}` are the data of the shortest refill, and the least time for one with all data
not_judged: `{name, text, advice, file, line, is_accepted, digest, losses}`; `name` is the value for
  `--accept`. A baseline accepts an item while its `digest` stays and its `losses` do not grow
change: with `--from`: `{edits, other_edits, other_edit_count, is_simulated, restarted,
  defects_gone, defects_added}`, and `release`, `release_title` and `counts` of the old manifests
culprit: of the change: `{result, title, metric, edits, seed_count}`, the edit that does the worst
  harm, in the operation or scenario `title`. `result` is `found`, `only_edit`, `no_single_edit`,
  `too_rare` or `stopped`. The finding or scenario with that harm has `has_culprit`
worse_removed: of the change: describes old harm that a new version ends, if all new harm is milder
is_from_change: of a symptom: the change since `--from` brings it, so `--fail-on` does not excuse it
harmless: of the change: the number of its other edits by their harmless kind
volumes, has_network_claims: the value of `--volumes`; some claim is assumed to outlive its Node
is_reviewed: of a finding: `--accept` names it
edits, undo: `{kind, name, path, action, before, after, file, line}`: the edits that matter; those
  that cause a finding. `action` is `added`, `removed` or `changed`. No secret is shown
depends_on, before: of an operation: the items of `not_judged` that could overturn its verdict; its
  metrics with the manifests of `--from`
placement: `nodes` are `{name, zone, pods}`, with several pods only if they are forced together.
  `workloads` are `{name, nodes, zones, pods_per_node_max, is_schedulable}`; `nodes` and `zones` are
  the only allowed ones, or absent. `budgets` are `{name, workloads, expected_pods, desired_healthy,
  disruptions_allowed}` while all pods are ready. `mentions_zones` says whether zones were judged
warnings, assumed, ignored: notes from reading the manifests; a warning for each `small.error`
try_fixes: the command that prints the manifests with all patches
rollout: if the fixes restart pods: `{verdict, text, evidence, reproduce, steps}`. `verdict` is
  `safe`, `needs_order`, `unsafe` or `unknown`, as always with `--to`; each step is
  `{text, commands}`
upgrade: with `--to` or `--from`: `{release_change, rollout_s, rolled_out_runs, whole_s}` and the
  next four rows, from the runs at full size. `release_change` is `none`, `reversible`, `one_way`,
  or `locked_out` for a downgrade that the cluster refuses. Kubernetes completes the slowest rollout
  after `rollout_s`, and all pods have caught up after `whole_s`
last_stop, switch, late_switch: the run of `upgrade` that stopped its last old pod first; that
  turned staged compaction on first; the run of `rollback-late` that did so when pods restarted.
  Each is `{seed, last_pod, last_stop_s, last_start_s, staging_s}`, in seconds since the manifests
  were applied. `switch_runs` and `late_switch_runs` count such runs
old_release_title, is_partial, hashing_s, held_back: the release that a one-way upgrade locks out;
  whether some pods keep such a release; the time in which a new pod hashes its files; the
  workloads with a partition or OnDelete, whose pods were replaced nevertheless
pause: `{workload, paused_runs}`: the runs in which one old pod kept staged compaction off
cautions: what Arc's release notes add: `failed_flush`, `wal_stream`, `pre_vote`, `release_notes`
post_renderer: if Helm manages a changed object: `{text, files, values}`. `values` has
  `{file, text, lines}` with the variables of all fixes for each Helm release
with_fixes: of an operation: its verdict, metrics and symptoms with all fixes. Of a finding:
  `{is_gone, symptom, reproduce}`, with the worst that remains of it. The `sentence` of a finding in
  the release describes that symptom
side_effects: `{symptom, is_new, is_unsure, finding, trade_off}`: harm that is new or four times as
  large with the fixes; whether that may be luck; the finding and the trade-off that cause it
contrast: of an operation, by metric: `smaller`, `larger`, `same` or `unsure` after the fixes or the
  change
screened_runs, is_cut_short: of an operation: its runs with few new files; the check was stopped
  before it ended
typical, is_gated: of a symptom: the median of its bytes or seconds in `failed_seeds`; the query
  gate causes it
is_after_start: of a symptom: the loss affects only a writer that still uses its first log file
operations: `{name, title, about, verdict, reason, reproduce, runs, seeds, failed_seeds, limits_s}`
  and the next eight rows. `verdict` may also be `accepted`, `release`, `skipped` or `one_way`.
  Seeds and metrics are those of the runs at full size.
  `locked_out_runs` counts those that started an old
  pod after staged compaction was on, and `refused_runs` those in which its join was refused. With
  `is_trial`, nothing else was judged
small: `{file_count, runs, error}` if all seeds first ran with less data. `error` is
  `{reason, seed, reproduce}` if only those runs have one
lost_files, lost_buffers, unregistered_files, incomplete_s, incomplete_pod, no_reader_s:
  each from its worst run
lost_bytes, unregistered_bytes, no_writer_s, no_leader_s, visible_s, takes_s: likewise;
  `visible_s` is `{p50, p90, p99, max}`, with false for never
symptoms: `{id, kind, is_failure, is_accepted, workload, pod, seconds, files, failed_seeds,
  small_failed_seeds, is_small_only, sentence}`; `id` is `OPERATION/KIND/WORKLOAD`, and is stable
  between checks. With `is_small_only`, only runs with less data fail by it
reason: of a symptom: why it passes (`within_limit`, `accepted`, `as_before`, `too_rare`,
  `as_in_restart`, `in_release`) or fails (`over_limit`, `new`, `grown`, `maybe_grown`)
operation, bytes, scaled: of a symptom: its operation; the size of its lost or unregistered files;
  the workload that `scale` changed
has_doubled_rows, is_closed_gate, is_orphan, is_from_buffer: of a symptom: queries return rows
  twice; a lost file keeps the query gate closed; reconciliation will delete the files; only write
  buffers or a writer's last flush are affected
mean: of a symptom: `{failures, seconds, files}` over all runs, also those within the limit
resolved: ids of the baseline that no longer fail, unless they were rare or their limit is looser
scenario: of an operation, and of its `small`; a later check runs it if this file is its baseline
missing_safeguards: by workload, the names of the basic remedies that apply to it, joined by spaces
at_most, baseline: `{measure, amount, text}`; `{path, inherited, conflicts}`, with the options that
  it supplied, and those with which it was not made
symptoms.baseline: `{status, seeds, before, after, grown_by}`; findings have that of their first
  symptom. `status` is `new`, `grown`, or `unsure` if another failure ended the comparison, which
  all fail; `listed`; `shared` if the baseline's manifests show it with other seeds; or `rare` if
  too few seeds show it. `before` and `after` have the `failures` in that many further `seeds`, and
  the mean `seconds`, `bytes` and `files`; `grown_by` names one of the first three. For `visible`,
  `percentile` says whose `seconds` have grown
violations: internal properties: `{property, rank, runs, detail, reproduce}`. For Arc, check.json
  has all of them only with `--json`, `--verbose` or `--exact`
findings: `{symptoms, full_ids, is_accepted, id, kind, operation, workload, sentence, failed_seeds,
  small_failed_seeds, seed, reproduce}` and the next four rows. `full_ids` tells apart symptoms
  whose ids were cut
part, is_failing, defects: `manifests`, `release` or `undecided`; whether it makes the exit code 1;
  `{name, text, scenario, fixed_in, fixed_in_preview, releases}`, the
  last as `{name, title}` if `--to` changes the release. Symptoms have the first two as well
cause, advice, no_fix: `{text, file, line}`; `{text, command}`; `{text, defect, is_cut_short}`
fix: `{text, changes, evidence, seeds, failed_seeds, caution, apply, patches}`, the next row, and
  `{short_text, short_caution, trade_offs}` for the summary; a trade-off is `{name, price}`
manual, templates, values: an edit that has no patch; Helm's templates; `{text, lines}` for
  the chart's values
]] },
}
