version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # These write stored data or decide the lint, so each gets a pull request of its own.
      libraries:
        patterns: ["*"]
        exclude-patterns: ["io.microraft:*", "org.rocksdb:*", "com.google.errorprone:*", "com.uber.nullaway:*"]
        update-types: [minor, patch]
    ignore:
      # A release of 2003, whose version is its date.
      - dependency-name: commons-io:commons-io
        versions: ["[20000000,)"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
