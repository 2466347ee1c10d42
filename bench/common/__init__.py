"""What the benchmarks of objects and volumes share: processes, pairs of runs, the report."""
