# shellcheck shell=bash
# The compiler, libraries and clients from conda-forge, in build/conda. It needs no root. Sourced by packages.sh.

conda_prefix=$PWD/build/conda
conda_glibc=2.34  # the oldest for which conda-forge has the kernel's headers that the program needs

# glibc_is_at_least VERSION: false with another C library.
glibc_is_at_least() {
  local found
  found=$(getconf GNU_LIBC_VERSION 2>/dev/null) && printf '%s\n' "$1" "${found#glibc }" | sort -CV
}

# An activated shell has these as functions, and names their programs in variables.
conda_installer() {
  local name
  for name in micromamba mamba conda "${MAMBA_EXE:-}" "${CONDA_EXE:-}"; do
    type -P "$name" && return 0
  done
  return 1
}

# An environment does not survive a move of the checkout.
conda_stamp() {
  echo "$conda_prefix"
  grep -v '^#' tools/conda/packages.txt
}

# quietly WHAT COMMAND...: shows the end of its output if it fails.
quietly() {
  local log=build/conda.log
  "${@:2}" >$log 2>&1 </dev/null && return 0
  tail -n 20 $log >&2
  echo "Could not install $1; the whole output is in $log" >&2
  return 1
}

install_conda_packages() {
  local installer platform=linux-64
  [ "$(conda_stamp)" != "$(cat "$conda_prefix/stamp" 2>/dev/null)" ] || return 0
  if ! glibc_is_at_least $conda_glibc || ! installer=$(conda_installer); then
    explain_conda >&2
    return 1
  fi
  if [[ $conda_prefix == *[[:space:]]* ]]; then
    echo "conda-forge's compiler does not work below a path with a space. Move the checkout: $PWD" >&2
    return 1
  fi
  [ "$(uname -m)" = x86_64 ] || platform=linux-$(uname -m)
  echo "Installing the compiler, libraries and clients from conda-forge into build/conda (about 3 GB)"
  rm -rf "$conda_prefix"
  quietly "conda-forge's packages" "$installer" create --yes --prefix "$conda_prefix" --override-channels \
    --channel conda-forge --file tools/conda/packages.txt "sysroot_$platform=$conda_glibc" || return 1
  conda_stamp >"$conda_prefix/stamp"
}

# conda-forge has no React.
install_page_modules() {
  local folder=$conda_prefix/page file certificates=
  [ "$(<tools/conda/package-lock.json)" != "$(cat "$folder/stamp" 2>/dev/null)" ] || return 0
  echo "Installing React from npm, for the console"
  mkdir -p "$folder"
  cp tools/conda/package.json tools/conda/package-lock.json "$folder"
  # Node ignores the system's authorities, such as that of a company's proxy.
  for file in /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/certs/ca-certificates.crt "${NODE_EXTRA_CA_CERTS:-}"; do
    [ ! -r "$file" ] || certificates=$file
  done
  NODE_EXTRA_CA_CERTS=$certificates quietly React npm ci --prefix "$folder" --ignore-scripts --no-audit || return 1
  cp tools/conda/package-lock.json "$folder/stamp"
}

explain_conda() {
  if ! glibc_is_at_least $conda_glibc; then
    echo "conda-forge's build needs glibc $conda_glibc or newer. On this system, run a container: see deploy/README.md"
  elif conda_installer >/dev/null; then
    echo "To take the compiler, the libraries and the clients from conda-forge, run this again with DEV_PACKAGES=conda."
  else
    echo "Install micromamba (https://mamba.readthedocs.io), mamba or conda, and run this again."
    echo "./dev then takes the compiler, the libraries and the clients from conda-forge, without root."
  fi
}

# Installs what is missing, and makes this shell use it. A second terminal waits for the first.
# shellcheck disable=SC2034 # packages.sh describes python and toolchain
ensure_conda() {
  mkdir -p build
  [[ :$PATH: == *":$conda_prefix/page/node_modules/.bin:"* ]] ||
    export PATH=$conda_prefix/bin:$conda_prefix/page/node_modules/.bin:$PATH
  python=$conda_prefix/bin/python3
  toolchain=$PWD/cmake/conda.cmake
  (flock 9 && install_conda_packages && install_page_modules) 9>>build/conda.lock
}
