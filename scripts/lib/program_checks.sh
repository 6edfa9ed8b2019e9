# shellcheck shell=bash disable=SC2034,SC2154  # the variables belong to scripts/check
# The steps of scripts/check that run the program. $full is set by `all`, and $problems lists the problems to check.

any_of() { (IFS='|' && echo "$*"); }
run_tests() { ctest --output-on-failure --no-tests=error --parallel "$(nproc)" --test-dir "$@"; }
run_for_problems() { run_tests "$build" -R "^$1/($(any_of "${problems[@]}"))/" "${@:2}"; }

# need_program [PART]: the whole program in the default tree, with warnings as errors.
need_program() {
  local wanted
  wanted=$(with_those_inside "$(whole_program) $*")
  configure "$wanted" -DDSYS_TESTS=ON -DDSYS_WERROR=ON
  build_program "$wanted"
}

step_test() {
  configure "$(with_those_inside "")" -DDSYS_WERROR=ON
  scripts/test
}

# The integration tests that scripts/test leaves out.
step_slow() {
  need_program
  build_targets grade_command_tests
  run_tests "$build" -L '^(visualizer|stories|grade_command)$'
}

step_compatibility() {
  need_program
  tests/compatibility/check "$build/dsys"
}

# The reference violates nothing in any scenario, with and without random faults.
step_seeds() {
  local problem faults seeds=50 seeds_with_faults=10 fault_counts=(1 5 20)
  [ -z "$full" ] || seeds=10000 seeds_with_faults=1000 fault_counts=({1..20})
  need_program
  for problem in "${problems[@]}"; do
    check_quietly "$problem" --seeds "$seeds"
    for faults in "${fault_counts[@]}"; do
      check_quietly "$problem" --seeds "$seeds_with_faults" --fault "random $faults"
    done
    echo "check: $problem holds for $seeds seeds, and for $seeds_with_faults with each of ${fault_counts[*]} random faults"
  done
}
check_quietly() {
  local output
  output=$("$build/dsys" "$1" check "${@:2}" --jobs "$(nproc)") || { echo "$output"; return 1; }
}

step_faults() {
  local problem
  need_program
  for problem in "${problems[@]}"; do "$build/dsys" "$problem" check --every-fault --jobs "$(nproc)"; done
}

step_solutions() {
  need_program
  if [ -n "$full" ]; then
    run_for_problems solutions
  else
    run_tests "$build" -R '^solutions/((raft|cap)/python 100|raft/[a-z]+ untouched)$'
  fi
}

step_flaws() {
  need_program
  build_targets "${problems[@]/%/_flaws}"
  run_for_problems flaws
}

# Only some problems have other styles.
step_styles() {
  need_program
  run_for_problems styles --no-tests=ignore
}
step_stages() {
  need_program
  run_for_problems stages
}
step_trials() {
  need_program
  run_for_problems trials
}

# Runs on real servers mostly wait, so several run in parallel. pytest names the tests that it skips.
on_engines() {
  build/python-tools/bin/pytest -q -rfEs -p no:cacheprovider --basetemp=build/engines tests/integration/engines "$@"
}
step_engines() {
  scripts/setup engines
  scripts/setup grpc
  need_program grpc
  if [ -n "$full" ]; then
    scripts/setup kafka
    on_engines -n "$((4 * $(nproc)))" -m 'not rounds'
    on_engines -s -m rounds
  else
    on_engines -n 4 -m 'not long and not rounds'
  fi
}

step_install() {
  local prefix
  need_program
  prefix=$(mktemp -d)
  cmake --install "$build" --prefix "$prefix" >/dev/null
  (
    cd /
    export XDG_STATE_HOME=$prefix/state
    "$prefix/bin/dsys" raft demo >/dev/null
    "$prefix/bin/dsys" raft read --section question >/dev/null
  )
  [ -s "$prefix/share/man/man1/dsys-raft.1.gz" ]
  rm -r "$prefix"
}

step_sanitize() {
  cmake --preset sanitize >/dev/null
  cmake --build build/sanitize -- -k 0
  run_tests build/sanitize
}

# The same seed prints the same bytes with both compilers, optimized or not.
same_bytes() {
  cmp <(build/default/dsys "$1" demo --scenario "$2" --seed "$3" --trace all) \
    <(build/sanitize/dsys "$1" demo --scenario "$2" --seed "$3" --trace all) ||
    { echo "check: $1 $2 differs between the compilers"; return 1; }
}
export -f same_bytes
step_bytes() {
  local problem scenario
  need_program
  cmake --preset sanitize >/dev/null
  cmake --build build/sanitize --target dsys
  for problem in "${problems[@]}"; do
    for scenario in $("$build/dsys" "$problem" list --json | grep -o '"id":"[A-Z.0-9-]*","name":"[a-z0-9-]*"' | cut -d'"' -f8); do
      printf '%s\n' "$problem $scenario "{1,2}
    done
  done | xargs -P "$(nproc)" -L 1 bash -c 'same_bytes "$@"' check
}

# Fuzzes each input format for FUZZ_SECONDS (default: 12). A failing input stays in build/fuzz.
step_fuzz() {
  local kind corpus
  cmake --preset fuzz >/dev/null
  cmake --build build/fuzz --target fuzz_{edn,json,fault,script,protocol}
  for kind in edn json fault script protocol; do
    corpus=$(mktemp -d)
    build/fuzz/tests/fuzz/fuzz_$kind -max_total_time="${FUZZ_SECONDS:-12}" -timeout=20 -rss_limit_mb=2500 -print_final_stats=1 \
      -artifact_prefix="build/fuzz/$kind-" "$corpus" "tests/fuzz/corpus/$kind" >build/fuzz/log 2>&1 || { tail -60 build/fuzz/log; return 1; }
    rm -r "$corpus"
    echo "check: $kind, $(sed -n 's/^stat::number_of_executed_units: //p' build/fuzz/log) inputs"
  done
}

# What scripts/new_problem creates builds, follows the rules, and passes its tests, in a copy of the repository.
step_template() {
  local copy
  copy=$(mktemp -d)
  git ls-files -z | xargs -0 cp --parents -t "$copy"
  (
    trap 'rm -rf "$copy"' EXIT
    cd "$copy" || exit
    scripts/new_problem tickets
    git init -q
    git add .
    scripts/dev/check_rules
    scripts/test tickets
    scripts/dsys tickets demo
    scripts/dsys lb play --help  # the program asks the script for a problem, and then for a part
    scripts/dsys tickets grade --help
    run_tests build/default -R '^(readme/problems/tickets/|solutions/tickets/python)'
  )
}

# Installs dsys in every documented way, each in a clean Debian.
step_packages() {
  if [ "$(id -u)" != 0 ] || ! unshare --mount --pid --fork --mount-proc true; then
    not_run="it needs root and the right to create namespaces"
    return
  fi
  scripts/setup roots
  tests/integration/packages/check
}
