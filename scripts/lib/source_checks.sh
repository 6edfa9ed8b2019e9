# shellcheck shell=bash disable=SC2034,SC2154  # the variables belong to scripts/check
# The steps of scripts/check that read the sources without running them.

cpp_files() { git ls-files "$@" ':!*/starter_kits/cpp/*' ':!*/solutions/*' ':!tests/compatibility'; }
in_parallel() { xargs -r -d '\n' -P "$(nproc)" -n 1 "$@"; }

step_format() { cpp_files '*.cpp' '*.hpp' | xargs clang-format-14 --dry-run -Werror; }
step_rules() { scripts/dev/check_rules; }
step_lint() {
  need_program
  scripts/dev/lint "$build/dsys"
}

# clang-tidy reads every translation unit, with clang's compile commands and no precompiled headers.
step_tidy() {
  cmake --preset sanitize -B build/tidy -DDSYS_SANITIZE=OFF -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON \
    -DCMAKE_DISABLE_FIND_PACKAGE_gRPC=ON >/dev/null
  sed -n 's/^ *"file": "\(.*\/Unity\/.*\)".*/\1/p' build/tidy/compile_commands.json >build/tidy/units.txt
  echo "check: clang-tidy reads $(grep -c . build/tidy/units.txt) translation units"
  in_parallel clang-tidy-14 --quiet -p build/tidy <build/tidy/units.txt
}

# Unity builds and precompiled headers hide a missing #include, so each file is also compiled by itself.
standalone_flags=(-std=c++20 -I. -DFMT_SHARED '-DDSYS_SOURCE=""' '-DDSYS_PROGRAM=""' '-DDSYS_REPORTS=""')
standalone_files() { cpp_files "$@" ':!apps/dsys-grpc/call.cpp' ':!tests/fuzz' ':!tests/grading' ':!scripts'; }
step_standalone() {
  need_program  # for the header that CMake generates for cmark-gfm
  standalone_files '*.cpp' | in_parallel clang++-14 -fsyntax-only "${standalone_flags[@]}" -I"$build/cmark"
}

# The static analyzer follows every path through a function.
step_analyze() {
  need_program
  standalone_files 'apps/*.cpp' 'common/*.cpp' 'problems/*.cpp' | xargs -P "$(nproc)" -I FILE \
    clang-tidy-14 --quiet --checks='-*,clang-analyzer-*' FILE -- "${standalone_flags[@]}" -I"$build/cmark"
}

# A much newer g++, CMake, and libraries than Debian 12 has accept the product without a warning. Only the
# compiler's front end runs, because that is where new versions reject old code.
step_newer() {
  local installer newer=$PWD/build/newer-tools
  local packages=(gxx=16 cmake=4 fmt=12 nlohmann_json=3.12 cli11=2 libboost-headers=1.91 cmark-gfm libutf8proc)
  if [ "$(cat "$newer/packages.txt" 2>/dev/null)" != "${packages[*]}" ]; then
    installer=$(type -P micromamba || type -P conda) || {
      not_run="there is neither micromamba nor conda to install ${packages[*]}"
      return
    }
    rm -rf "$newer" build/newer
    "$installer" create -q -y -p "$newer" --override-channels -c conda-forge "${packages[@]}"
    echo "${packages[*]}" >"$newer/packages.txt"
  fi
  "$newer/bin/cmake" --preset package -B build/newer -DCMAKE_CXX_COMPILER="$newer/bin/g++" \
    -DCMAKE_PREFIX_PATH="$newer" -DDSYS_WERROR=ON -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON >/dev/null
  ninja -C build/newer -t commands dsys | sed -n '\|/Unity/|s/ -MD .* -c / -fsyntax-only /p' | in_parallel bash -c
}
