name: Test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
  workflow_call:
    inputs:
      swift-image:
        description: The image in which the tests run
        type: string
        required: true
      versions-artifact:
        description: The artifact with the Package.resolved that the tests must use
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.stages }}
    strategy:
      fail-fast: false
      matrix:
        # Stages that share a build are in one job.
        stages:
          - format tests
          - linters
          - networks servers
          - documentation examples benchmarks
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps: &steps
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with:
          persist-credentials: false
          fetch-depth: 0 # some stages build the last release
      - if: inputs.versions-artifact
        uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: ${{ inputs.versions-artifact }}
          path: .build-versions
      - if: inputs.versions-artifact
        run: cp .build-versions/Package.resolved .
      # scripts/install needs micromamba for Consul, Nomad and Kubernetes.
      - run: docker run --rm --entrypoint cat mambaorg/micromamba:2 /bin/micromamba | install /dev/stdin ../micromamba
        shell: bash
      - if: matrix.stages == 'dkron'
        run: |
          docker run --rm --entrypoint cat dkron/dkron:4.2.1 /usr/local/bin/dkron |
            install -D /dev/stdin .build-tools/dkron
        shell: bash
      # The tests need --privileged, because they create network namespaces and mounts. Some need the address ::1.
      # Git reads only a clone of its own user.
      - run: |
          read -ra stages <<<"$STAGES"
          sudo cp -r . /srv/dkron
          docker run --rm --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0 \
            --env CI --env WARNINGS_AS_ERRORS=1 --env REAL_DKRON=/dkron/.build-tools/dkron \
            --volume "$PWD/../micromamba:/usr/local/bin/micromamba" \
            --volume /srv/dkron:/dkron --workdir /dkron "$SWIFT_IMAGE" scripts/test --yes --only "${stages[@]}"
        shell: bash
        env:
          STAGES: ${{ matrix.stages }}
          SWIFT_IMAGE: ${{ inputs.swift-image || 'swift:6.3-bookworm' }}
      # SwiftPM rewrites the file if it uses other versions.
      - if: inputs.versions-artifact
        run: diff .build-versions/Package.resolved /srv/dkron/Package.resolved
      - if: always()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: ${{ matrix.stages }}
          path: /srv/dkron/.build-logs/test.log
          include-hidden-files: true
          overwrite: true

  # The stage `containers` needs cgroup v1, which the runners do not have.
  weekly:
    name: ${{ matrix.stages }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        stages:
          - package release
          - without-clouds
          - swiftbuild
          - dkron
          - long
          - upgrade
          - fuzz
          - simulate
          - bench
          - thread-sanitizer
          - address-sanitizer
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps: *steps
