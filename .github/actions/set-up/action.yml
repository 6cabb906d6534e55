name: Set up
description: Provides what deploy/bin/test does not install by itself.
runs:
  using: composite
  steps:
    - name: Trust the checkout, which belongs to another user
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - uses: actions/cache@v6
      with:
        # Not ~: the runner sets HOME to /github/home, but Java takes the home directory from /etc/passwd.
        path: /root/.m2/repository
        # A cache is never updated, and the jobs need different plugins.
        key: maven-${{ github.job }}-${{ hashFiles('pom.xml', '*/pom.xml') }}
        restore-keys: maven-${{ github.job }}-
