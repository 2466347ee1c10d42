#!/usr/bin/env bash
# ./dev env: prints the variables that give a shell the program, the clients, and the keys of the running server.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
source tools/packages.sh
source tools/build.sh
source tools/clients.sh

case "$*" in
  "" | "--format sh") format='sh' ;;
  "--format fish") format=fish ;;
  *)
    cat >&2 <<'TEXT'
usage: eval "$(./dev env)"
       ./dev env --format fish | source
Puts strata, aws, python3 with boto3 and pytest, and Debian's NBD and QEMU tools on the PATH, and installs what is missing.
If the server of ./strata-data (or of STRATA_DATA) runs, it adds what `strata env` prints: its address and its keys.
STRATA_BINARY names another build of the program.
TEXT
    exit 2
    ;;
esac

# In single quotes, for either shell.
quoted() {
  local text=$1
  [ "$format" = sh ] || text=${text//\\/\\\\}
  echo "'${text//\'/\'\\\'\'}'"
}

program=$(realpath -ms "${STRATA_BINARY:-build/release/strata}")
{
  # shellcheck disable=SC2119 # no further packages
  if [ "$program" = "$PWD/build/release/strata" ]; then ensure_program; fi
  ensure_clients
} >&2

folders=("${program%/*}" "$PWD/build/clients/bin")
if [ "$format" = fish ]; then
  echo "set -gx STRATA_BINARY $(quoted "$program"); set -gx PATH $(quoted "${folders[0]}") $(quoted "${folders[1]}") \$PATH;"
else
  echo "export STRATA_BINARY=$(quoted "$program") PATH=$(quoted "${folders[0]}:${folders[1]}"):\"\$PATH\";"
fi
# Last, so that the user keeps their own compiler, git and node.
if [ -n "$toolchain" ] && [ "$format" = fish ]; then
  echo "set -gx PATH \$PATH $(quoted "$conda_prefix/bin");"
elif [ -n "$toolchain" ]; then
  echo "export PATH=\"\$PATH\":$(quoted "$conda_prefix/bin");"
fi
# After a first build, the other terminal's server is just starting.
"$program" health --wait 3s >/dev/null 2>&1 || true
if lines=$("$program" env --format "$format" 2>/dev/null); then
  echo "$lines"
else
  # The user's keys stay, since a server that this shell starts takes them for its owner's.
  for name in "${!AWS_ENDPOINT_URL_@}"; do
    if [ "$format" = fish ]; then echo "set -e $name;"; else echo "unset $name;"; fi
  done
  # Else aws would go to AWS. fish knows export too.
  echo "export AWS_ENDPOINT_URL=http://127.0.0.1:9000 AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false"
  # Some calls, such as those of `aws sqs`, ignore the endpoint.
  echo "export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true"
  echo "No server runs, so the clients have no keys yet. After its start, type: eval \"\$(strata env)\"" >&2
  echo "Until then, keys in this shell's variables and the logins of Google and Azure stay in reach." >&2
fi
[ ! -t 1 ] || echo "# This shell is unchanged. To apply these lines, type: eval \"\$(./dev env)\""
