# Called by ./muster test: prints the first failures, the CPU model, the slowest test classes and the totals of the JUnit
# reports. Fails if a test failed, if none ran, or, with CI=true, if one was skipped.
# usage: summary.sh DIRECTORY [SECONDS]    the directory that holds the modules, and the duration of the run
set -eu
export LC_ALL=C

root=$1

# Arguments: grep's.
search_reports() {
    find "$root"/*/target/surefire-reports "$root"/*/*/target/surefire-reports \
        "$root"/*/target/failsafe-reports -name 'TEST-*.xml' -exec grep -h "$@" {} + 2>/dev/null
}

# Modules run in parallel, so Maven's own report of a failure may be thousands of lines up.
search_reports -m 2 -B 1 -E '^ *<(failure|error) ' | cut -c 1-600 | head -n 30

[ -z "${2:-}" ] || sh "$(dirname "$0")/duration.sh" "$2"

# One line per class: seconds, name, tests, failed, skipped.
classes=$(search_reports -m 1 '<testsuite ' | awk '
    function attribute(name) {
        match($0, " " name "=\"[^\"]*\"")
        return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
    }
    { print attribute("time"), attribute("name"), attribute("tests"), attribute("errors") + attribute("failures"),
        attribute("skipped") }' | sort -rn)

echo "$classes" | awk -v ci="${CI:-false}" '
    NF == 0 { next }
    NR == 1 { print "slowest test classes:" }
    NR <= 20 { printf "%6.0f s  %s\n", $1, $2 }
    $4 > 0 { problems = problems "failed: " $2 "\n" }
    $5 > 0 { problems = problems "skipped: " $2 "\n" }
    { tests += $3; failed += $4; skipped += $5 }
    END {
        printf "%s%d passed, %d failed, %d skipped\n", problems, tests - failed - skipped, failed, skipped
        if (tests == 0) print "no test ran: check the build output, the tier and the test names"
        if (skipped > 0 && ci == "true") print "with CI=true, a skipped test is a failure: run ./muster setup"
        exit tests == 0 || failed > 0 || (skipped > 0 && ci == "true")
    }'
