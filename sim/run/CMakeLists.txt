target_sources(replisim_sim PRIVATE process.c run.c run_closing.c run_lost.c run_phases.c run_staleness.c run_totals.c run_unmet.c)
