name: Packages
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  packages:
    runs-on: ubuntu-latest
    container:
      image: debian:12
    timeout-minutes: 30
    steps:
      - run: apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: deploy/bin/package
      - name: Check that the tag names the version that was built
        run: ls "deploy/target/dist/cartwheel-${GITHUB_REF_NAME#v}.tar.gz"
      - run: deploy/bin/site
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          if-no-files-found: error
          path: |
            deploy/target/dist/cartwheel-*.tar.gz
            deploy/target/dist/cartwheel_*.deb
            deploy/target/dist/SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: manual
          if-no-files-found: error
          path: deploy/target/site
