name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # CI runs as root, with all tools. This job is an ordinary user who has only a JDK.
  ordinary-user:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: deploy/bin/test

  # Asks the script, so that a new group cannot be forgotten here.
  list-groups:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      groups: ${{ steps.list.outputs.groups }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          help="$(deploy/bin/test --help)"
          groups="$(awk 'found { print $1 } /^groups:/ { found = 1 }' <<<"$help" | jq -Rnc '[inputs]')"
          echo "groups=$groups" >>"$GITHUB_OUTPUT"

  # One job for each group: together they take about as long as a hosted job may run.
  long-tier:
    name: ${{ matrix.group }}
    needs: list-groups
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.list-groups.outputs.groups) }}
    # The test on Kubernetes needs cgroup v1, which GitHub's own runners lack.
    runs-on: ${{ matrix.group == 'kubernetes' && vars.KUBERNETES_RUNNER || 'ubuntu-latest' }}
    container:
      image: debian:12
      # The tests of power loss and of the packages mount file systems and make network namespaces.
      options: --privileged --init
    timeout-minutes: 240
    steps:
      - run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
      # Without what it needs, the whole group kubernetes is skipped, which must not look like a pass.
      - run: deploy/bin/test --only "$GROUP" ${{ matrix.group == 'kubernetes' && '--no-skips' || '' }}
        env:
          GROUP: ${{ matrix.group }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.group }}
          path: |
            */target/*-reports
            conformance-tests/target/screenshots
