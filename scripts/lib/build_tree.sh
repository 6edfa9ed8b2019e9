# shellcheck shell=bash
# The one build tree, build/default, which scripts/dsys, install, test, and check share. They set $root first.
# This file must also work with the bash and sed of macOS.
build=${root:?}/build/default
inside=$build/inside.txt  # the problems and parts that are in the program, on one line
tools=${XDG_DATA_HOME:-$HOME/.local/share}/dsys/tools  # installed by scripts/setup conda

known_problems() { sed -nE 's/^dsys_problem\(([a-z0-9_]+) .*/\1/p' "$root/problems/CMakeLists.txt"; }
optional_parts() { sed -nE 's/^dsys_optional_part\(([a-z]+) .*/\1/p' "$root/apps/dsys/CMakeLists.txt"; }

# The whole program, except for gRPC, which needs more packages.
whole_program() { { known_problems && optional_parts; } | xargs; }

# These names, and those that are already in the program.
with_those_inside() { { cat "$inside" 2>/dev/null || true; echo "$*"; } | tr ' ' '\n' | sort -u | xargs; }

has_grpc() { [[ " $1 " == *" grpc "* ]]; }

# Installs what is missing. From then on, this shell uses the tools from conda-forge if they were ever fetched.
get_tools() {
  "$root/scripts/setup" build
  ! has_grpc "$1" || "$root/scripts/setup" grpc
  [ -e "$tools/packages.txt" ] || return 0
  export PATH=$tools/bin:$PATH CMAKE_PREFIX_PATH=$tools
}

# configure "NAME..." [CMAKE_OPTION...]. Tests stay off until an option turns them on.
configure() {
  local defaults=(-DDSYS_WITH="${1// /;}")
  [ -e "$build/CMakeCache.txt" ] || defaults+=(-DDSYS_TESTS=OFF)
  (cd "$root" && cmake --preset default "${defaults[@]}" "${@:2}" >/dev/null)
}

# Ninja's default of two more jobs than cores only costs memory here.
build_targets() { cmake --build "$build" --parallel "$(getconf _NPROCESSORS_ONLN)" --target "$@"; }

# build_program "NAME..." [TARGET...]: builds the configured program, and the other targets with it.
build_program() {
  local targets=(dsys "${@:2}")
  ! has_grpc "$1" || targets+=(dsys-grpc)
  build_targets "${targets[@]}"
  touch "$build/dsys"
  echo "$1" >"$inside"
}

# What the user must type if this folder is not on the PATH.
path_line() { [[ :$PATH: == *:"$1":* ]] || printf 'export PATH=%q:"%s"\n' "$1" "\$PATH"; }
