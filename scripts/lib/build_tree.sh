# shellcheck shell=bash
# The build in build/product, which scripts/dsys runs and scripts/install installs. They set $root first.
# Written for the bash and sed of macOS too.
build=${root:?}/build/product
inside=$build/inside.txt  # the names of those in the program, in one line
tools=${XDG_DATA_HOME:-$HOME/.local/share}/dsys/tools  # of scripts/setup conda

# A line each: the name, and the alias if there is one.
known_problems() { sed -nE 's/^dsys_problem\(([a-z0-9_]+) "?([a-z0-9_]*)"? .*/\1 \2/p' "$root/problems/CMakeLists.txt"; }

# These names, and those that are in the program already.
with_those_inside() { { cat "$inside" 2>/dev/null || true; echo "$*"; } | tr ' ' '\n' | sort -u | xargs; }

has_grpc() { [[ " $1 " == *" grpc "* ]]; }

# Installs what is missing. From then on this shell takes the tools of conda-forge, if they were ever fetched.
get_tools() {
  "$root/scripts/setup" build
  ! has_grpc "$1" || "$root/scripts/setup" grpc
  [ -e "$tools/packages.txt" ] || return 0
  export PATH=$tools/bin:$PATH CMAKE_PREFIX_PATH=$tools
}

# build_product "NAME..."
build_product() {
  local targets=(dsys)
  ! has_grpc "$1" || targets+=(dsys-grpc)
  (cd "$root" && cmake --preset product "-DDSYS_WITH=${1// /;}" >/dev/null)
  cmake --build "$build" --target "${targets[@]}"
  touch "$build/dsys"
  echo "$1" >"$inside"
}

# What else must be typed, if the shell does not look in this folder.
path_line() { [[ :$PATH: == *:"$1":* ]] || printf 'export PATH=%q:"%s"\n' "$1" "\$PATH"; }
