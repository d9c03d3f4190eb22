/* Sweeps: scenarios x seeds, each run in a process of its own, results in a database as they come.
 *
 * This room forks, waits, reads clocks and writes files: it is part of the program, beside sim/cli, and
 * never of the simulator. One process, the parent, hands out the runs, gathers what comes back and is the only one
 * that writes to the database; a worker is forked from it for one run and ends with it, so whatever
 * goes wrong in a run (crash, hang, memory, a sanitizer's report) stays that run's.
 *
 *   plan.h    which runs there are, in which order, which of them belong to this shard
 *   run.h     what one run gave; the border between the workers (sim/base/process/pool.h) and everything that follows
 *   db.h      the database of results: resume, merge, query
 *   summary/  the summary of a whole sweep, its failures by cause, and its JUnit report */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SWEEP_H
#define REPLISIM_SIM_SEARCH_SWEEP_SWEEP_H

/* A message for the user, in one line. */
#define SWEEP_NOTE_BYTES 512

enum sweep_error {
    SWEEP_OK = 0,
    SWEEP_ERR_NOMEM = -1,  /* SQLite ran out of memory */
    SWEEP_ERR_READ = -2,   /* a database cannot be read, or is not one of ours */
    SWEEP_ERR_WRITE = -3,  /* a result could not be written */
    SWEEP_ERR_LOCKED = -4, /* another process writes to the database */
    SWEEP_ERR_OTHER = -5   /* the database belongs to another sweep */
};

#define SWEEP_MUST_USE __attribute__((warn_unused_result))

#endif
