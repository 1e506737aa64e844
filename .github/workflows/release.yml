name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: false

defaults:
  run:
    shell: bash

jobs:
  # The tag of the image and the ranges in Package.swift can mean other versions a minute later.
  resolve:
    name: Choose the versions
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    outputs:
      swift-image: ${{ steps.swift.outputs.image }}
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with:
          persist-credentials: false
      - name: Compare the tag with the version of the program
        run: grep -F "current = \"${GITHUB_REF_NAME#v}\"" Sources/Support/JoinPrimitives/Version.swift
      - name: Pin the Swift image for both architectures
        id: swift
        run: |
          tag=swift:6.3-bookworm
          digest=$(docker buildx imagetools inspect "$tag" --format '{{json .Manifest}}' | jq -er .digest)
          echo "image=$tag@$digest" >>"$GITHUB_OUTPUT"
      - name: Resolve and list the dependencies
        run: |
          docker run --rm --volume "$PWD:/dkron" --workdir /dkron "$SWIFT_IMAGE" scripts/swift package resolve
          {
            docker run --rm "$SWIFT_IMAGE" swift --version | grep 'Swift version'
            echo "$SWIFT_IMAGE"
            jq -er '.pins[] | "\(.identity) \(.state.version) \(.state.revision)"' Package.resolved
          } | tee versions.txt
        env:
          SWIFT_IMAGE: ${{ steps.swift.outputs.image }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release-versions
          path: |
            Package.resolved
            versions.txt
          if-no-files-found: error

  test:
    name: Test
    needs: resolve
    # actionlint rejects the form with $/ that zizmor prefers.
    uses: ./.github/workflows/test.yml # zizmor: ignore[self-repository]
    with:
      swift-image: ${{ needs.resolve.outputs.swift-image }}
      versions-artifact: release-versions

  build:
    name: Build on ${{ matrix.runner }}
    needs: [resolve, test]
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write # pushes the image
    env:
      SWIFT_IMAGE: ${{ needs.resolve.outputs.swift-image }}
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with:
          persist-credentials: false
          fetch-depth: 0 # the version of a package counts the commits
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release-versions
          path: .build-versions
      - name: Build the packages
        # SwiftPM rewrites Package.resolved if it uses other versions.
        run: |
          cp .build-versions/Package.resolved .
          docker run --rm --volume "$PWD:/dkron" --workdir /dkron "$SWIFT_IMAGE" scripts/package --yes
          diff .build-versions/Package.resolved Package.resolved
      - name: Check the libraries that the program needs
        run: scripts/check-libraries
      - name: Install the Debian packages
        run: |
          docker run --rm --volume "$PWD/.build-package:/packages" debian:bookworm-slim \
            sh -c 'apt-get update && apt-get install --yes /packages/*.deb && dkron version && dkron-sidecar version'
      - name: Install the rpm packages
        # The last command fails if the loader prints a warning.
        run: |
          for image in almalinux:9 amazonlinux:2023; do
            docker run --rm --volume "$PWD/.build-package:/packages" "$image" \
              sh -c 'dnf install --assumeyes /packages/*.rpm && dkron version && dkron-sidecar version &&
                ! dkron version 2>&1 >/dev/null | grep .'
          done
      - name: Build the image
        # The second build takes the program of the first from the cache.
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$(dpkg --print-architecture)"
          arguments=(--build-arg "SWIFT_IMAGE=$SWIFT_IMAGE" --build-arg "SOURCE_COMMIT=${GITHUB_SHA::12}")
          docker build "${arguments[@]}" --target build --tag dkron-build .
          docker run --rm dkron-build cat Package.resolved | diff .build-versions/Package.resolved -
          docker build --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            "${arguments[@]}" --tag "$image" .
          docker run --rm "$image" version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$image"
        env:
          TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release-${{ matrix.runner }}
          path: .build-package/dkron*
          include-hidden-files: true
          if-no-files-found: error

  publish:
    name: Publish
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # creates the release
      packages: write # pushes the manifest of the image
      id-token: write # signs the attestation
      attestations: write # stores the attestation
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@df4cb1c069e1874edd31b4311f1884172cec0e10 # v6.0.3
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-* # leaves out the logs of the tests
          path: packages
          merge-multiple: true
      - name: Attest where the packages were built
        # A private repository can attest only with GitHub Enterprise Cloud.
        if: ${{ !github.event.repository.private }}
        uses: actions/attest@a1948c3f048ba23858d222213b7c278aabede763 # v4.1.1
        with:
          subject-path: packages/*
      - name: Join the images of both architectures
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          version=${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$image:$version" --tag "$image:latest" \
            "$image:$version-amd64" "$image:$version-arm64"
      - name: Create the release
        # Release notes need complete links, and show each line break.
        run: |
          (cd packages && sha256sum -- * >SHA256SUMS)
          files="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { found = $2 == version; next } found' CHANGELOG.md |
            sed --null-data --regexp-extended -e 's,\n +([^ -]), \1,g' -e 's,\]\(#,](CHANGELOG.md#,g' \
              -e "s,\]\(([^:)]+)\),]($files/\1),g" >notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md packages/*
