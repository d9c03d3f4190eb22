# Builds the tarball, the Debian package and the container image for a tag such as v1.2.3, and attaches them and their
# checksums to a draft release.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  tests:
    uses: ./.github/workflows/submission.yml
  release:
    needs: tests
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      # .git is copied into the image's build stage, so it must not hold the token.
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: build
        # All three files contain the same program. A tag that differs from the version in CMakeLists.txt fails here.
        run: |
          version=${GITHUB_REF_NAME#v}
          docker build -f docs/ci/Dockerfile --target build -t replisim-build .
          docker build -f docs/ci/Dockerfile -t "replisim:$version" .
          docker create --name packages replisim-build
          mkdir dist
          docker cp "packages:/src/build/package/replisim_${version}_amd64.deb" dist
          docker cp "packages:/src/build/package/replisim-$version-linux-x86_64.tar.gz" dist
          docker save --output "dist/replisim-$version-image-amd64.tar" "replisim:$version"
          gzip dist/*.tar
      - name: test
        run: |
          docker run --rm "replisim:${GITHUB_REF_NAME#v}" run pod-rotation
          docker run --rm "replisim:${GITHUB_REF_NAME#v}" fuzz fetch_server --budget 1
          mkdir unpacked
          tar -xzf dist/*-linux-*.tar.gz -C unpacked --strip-components=1
          unpacked/bin/replisim run pod-rotation
          unpacked/bin/replisim fuzz fetch_server --budget 1
      - name: sources
        # The LGPL requires the source of the libraries that the tarball contains.
        run: |
          mkdir sources
          sort -u unpacked/replisim-runtime/licenses/LGPL-SOURCES |
            docker run --rm -i -v "$PWD/sources:/sources" -w /sources replisim-build sh -ec '
              sed -i "s/^Types: deb$/Types: deb deb-src/" /etc/apt/sources.list.d/debian.sources
              apt-get update -q </dev/null
              xargs apt-get source --download-only'
          tar -cf "dist/replisim-${GITHUB_REF_NAME#v}-library-sources.tar" sources
      - name: publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          (cd dist && sha256sum replisim* >SHA256SUMS)
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See docs/guides/install.md." dist/*
