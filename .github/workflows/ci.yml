# Runs .ci/run on each push, and `scripts/check all` every night, in jobs that fit GitHub's time limit.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  LANG: C.UTF-8

jobs:
  commit:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init --privileged  # the sandbox tests create namespaces
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD" && bash .ci/run

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        names:
          - format rules test slow lint compatibility install template
          - tidy standalone analyze newer
          - sanitize bytes fuzz
          - engines
          - packages
          - lock
          - loadbalancer
          - hashring
          - raft
          - cap
          - queue
          - cache
          - transactions
          - service
          - zklock
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v4
      - if: contains(matrix.names, 'newer') || matrix.names == 'packages'
        uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$PWD" && scripts/check all ${{ matrix.names }}
