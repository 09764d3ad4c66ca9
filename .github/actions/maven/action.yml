name: maven
description: Puts Maven 3.10 on the PATH. Debian and the runners have an older Maven, which downloads it.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=3.10.3
        # The project's POM refuses the older Maven.
        cd "$RUNNER_TEMP"
        mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack \
          -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" \
          -DoutputDirectory="$RUNNER_TEMP" -DmarkersDirectory="$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$version/bin" >>"$GITHUB_PATH"
