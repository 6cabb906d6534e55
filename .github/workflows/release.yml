name: Release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml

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
      - name: Check that the tag names the version that was built, and that of the chart
        run: |
          version="${GITHUB_REF_NAME#v}"
          ls "deploy/target/dist/cartwheel-$version.tar.gz"
          grep -Fx "version: $version" deploy/helm/cartwheel/Chart.yaml
          grep -Fx "appVersion: \"$version\"" deploy/helm/cartwheel/Chart.yaml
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

  # The only job that may write. It has no checkout, and takes the image and the chart from the archive.
  publish:
    needs: [test, packages]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: packages
      - name: Unpack the archive, and name what is published
        run: |
          (cd packages && sha256sum --check SHA256SUMS)
          mkdir archive
          tar -xzf packages/cartwheel-*.tar.gz -C archive --strip-components=1
          # A registry takes only names in lower case.
          {
            echo "VERSION=${GITHUB_REF_NAME#v}"
            echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}"
            echo "CHARTS=oci://ghcr.io/${GITHUB_REPOSITORY,,}/charts"
          } >>"$GITHUB_ENV"
      - name: Build the image, and check that it runs
        run: |
          docker build --tag "$IMAGE:$VERSION" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.version=$VERSION" archive
          docker run --rm --entrypoint cartwheel "$IMAGE:$VERSION" --version | grep -F "cartwheel $VERSION "
      - name: Package the chart, with that image as its default
        run: |
          yq --inplace '.image.repository = strenv(IMAGE)' archive/deploy/helm/cartwheel/values.yaml
          helm lint archive/deploy/helm/cartwheel
          helm package archive/deploy/helm/cartwheel
      - name: Push the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$IMAGE:$VERSION"
          helm push "cartwheel-$VERSION.tgz" "$CHARTS"
      # Last, so that no release names an image or a chart that is missing.
      - name: Create the release, with the packages
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          changelog="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/CHANGELOG.md"
          gh release create "$GITHUB_REF_NAME" packages/* --verify-tag --title "Cartwheel $VERSION" \
            --prerelease="${{ contains(github.ref_name, '-') }}" \
            --notes "See the [changelog]($changelog). Image: \`$IMAGE:$VERSION\`. Chart: \`$CHARTS/cartwheel\`."
