# shellcheck shell=bash
# Sourced by the scripts that fill a folder of build/ once. Tests that run side by side may call them together.

# take_turns FOLDER: waits until no other script works on the folder, and keeps the others out until this one ends.
take_turns() {
  local lock
  mkdir -p "$(dirname "$1")"
  exec {lock}>>"$1.lock"
  if ! flock --nonblock "$lock"; then
    echo "Waiting for another script that fills $1" >&2
    flock "$lock"
  fi
  # shellcheck disable=SC2064  # the number is known only here
  trap "flock --unlock $lock" EXIT  # a daemon that the script has started may keep the descriptor
}
