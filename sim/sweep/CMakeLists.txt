# Part of the program, beside sim/cli: it forks, waits, reads clocks and writes files.
replisim_room(replisim_sweep
    DEPENDS replisim_script replisim_reports replisim_process PkgConfig::JANSSON
    PRIVATE PkgConfig::SQLITE3 PkgConfig::XXHASH
    SOURCES
        coverage.c
        db.c
        db_error.c
        db_identity.c
        db_lag.c
        db_lock.c
        db_merge.c
        db_read.c
        db_schema.c
        db_write.c
        explore.c
        group.c
        junit.c
        lags.c
        loss.c
        mutate.c
        plan.c
        run.c
        runner.c
        scenario_file.c
        summary.c
        summary_json.c
        worker.c
        worker_report.c
        worker_result.c)
