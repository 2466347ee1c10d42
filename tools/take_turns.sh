# shellcheck shell=bash
# Sourced by the scripts that fill a folder of build/ once. Tests that run side by side may call them together.

# take_turns FOLDER: waits until no other script works on the folder, and keeps the others out until this one ends.
take_turns() {
  local lock
  mkdir -p "$(dirname "$1")"
  exec {lock}>>"$1.lock"
  flock "$lock"
}
