name: Set up
description: Provides what deploy/bin/test does not install by itself.
runs:
  using: composite
  steps:
    - name: Trust the checkout, which belongs to another user
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: 17
        cache: maven
