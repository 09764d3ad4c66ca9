name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      # The tests use Debian's packages, and run a Docker engine, systemd and network namespaces.
      image: debian:12
      options: --privileged --init
      # Docker's storage driver cannot use the container's overlay file system.
      volumes: [/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ./muster setup
      - run: ./muster test --ci
        env:
          # The runner mounts the host's Docker socket, but the tests need an engine in this container.
          DOCKER_HOST: unix:///nonexistent
      - uses: actions/upload-artifact@v4
        if: failure() || cancelled()
        with:
          name: test-logs
          path: |
            target/test.log
            **/target/*-reports
