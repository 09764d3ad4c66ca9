# Builds the artifacts of a tag, or rehearses that on request. A maintainer publishes them: see docs/develop/release.md.
name: release
on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      # The container image takes its libraries from this system, and needs a Docker engine.
      image: debian:12
      options: --privileged --init
      # Docker's storage driver cannot use the container's overlay file system.
      volumes: [/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven
      - uses: actions/checkout@v4
        with:
          # The checks read the tags.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - uses: ./.github/actions/maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ./muster setup
      - run: ./muster release ${TAG:+"$TAG"}
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
          # The runner mounts the host's Docker socket, but the image is built in this container.
          DOCKER_HOST: unix:///nonexistent
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/target/release
          if-no-files-found: error
          compression-level: 0
