name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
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
          - servers
          - documentation examples compatibility benchmarks without-clouds
          - package release
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with:
          persist-credentials: false
      # scripts/install needs micromamba for Consul, Nomad and Kubernetes.
      - run: docker run --rm --entrypoint cat mambaorg/micromamba:2 /bin/micromamba | install /dev/stdin ../micromamba
        shell: bash
      # The tests need --privileged, because they create network namespaces and mounts. Some need the address ::1.
      - run: |
          read -ra stages <<<"$STAGES"
          docker run --rm --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0 --env CI \
            --volume "$PWD/../micromamba:/usr/local/bin/micromamba" \
            --volume "$PWD:/dkron" --workdir /dkron swift:6.3-bookworm scripts/test --yes --only "${stages[@]}"
        shell: bash
        env:
          STAGES: ${{ matrix.stages }}
