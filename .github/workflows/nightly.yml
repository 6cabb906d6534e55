name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long-tier:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The tests of power loss and of the packages mount file systems and make network namespaces.
      options: --privileged --init
    timeout-minutes: 350
    steps:
      - run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git maven
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: deploy/bin/test --long --jobs 2
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs
          include-hidden-files: true
          path: |
            .cartwheel/test-logs
            */target/*-reports
