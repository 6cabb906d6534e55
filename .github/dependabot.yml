version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directories:
      - /conformance-tests/src/test/node
      - /conformance-tests/src/test/apps/node
      - /deploy/src/test/browser
      - /deploy/site
    schedule:
      interval: weekly
    groups:
      test-tools:
        update-types: [minor, patch]
  - package-ecosystem: docker
    directory: /deploy/container
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directories:
      - /
      - /.github/actions/set-up
    schedule:
      interval: monthly
