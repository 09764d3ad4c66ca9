# Sourced: repeats a command until it succeeds, and exits with its last output after six minutes.
await() {
    local deadline=$((SECONDS + 360)) output
    until output=$("$@" 2>&1); do
        ((SECONDS < deadline)) || { echo "FAILED: timed out waiting for: $*"$'\n'"$output" >&2 && exit 1; }
        sleep 2
    done
}
