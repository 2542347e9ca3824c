# For a tag such as v0.1.0: publishes the archive, the Debian package and the image. The Dockerfile
# builds all three, so the sources are compiled once.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: write
  packages: write

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7

      - name: build
        run: |
          docker build --target build -t faultline-build .
          docker build -t faultline .
          mkdir dist
          docker run --rm faultline-build tar -C /packages -c . | tar -C dist -x

      - name: try
        run: |
          test "$(docker run --rm faultline --version)" = "faultline ${GITHUB_REF_NAME#v}"
          docker run --rm faultline test --seed 1
          tar -xzf dist/*.tar.gz -C "$RUNNER_TEMP" --strip-components 1
          "$RUNNER_TEMP/bin/faultline" test --seed 1

      # The LGPL asks that the sources of the libraries are offered where the archive is.
      - name: sources
        run: |
          docker run --rm -w /sources faultline-build sh -ec '
            sed -i "s/^Types: deb$/Types: deb deb-src/" /etc/apt/sources.list.d/*.sources
            apt-get update >&2
            xargs apt-get source --download-only \
              </opt/faultline/share/doc/faultline/licences/SOURCES >&2
            tar -c .' >dist/library-sources.tar
          cd dist
          sha256sum -- *.tar.gz *.deb library-sources.tar >SHA256SUMS

      - name: publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker tag faultline "$image"
          docker push "$image"
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
