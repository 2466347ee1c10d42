"""A user's own job, run by fio on both sides. See README.md."""
