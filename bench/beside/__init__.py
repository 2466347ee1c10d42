"""Whether a job has become slower than with the program of a released commit."""
