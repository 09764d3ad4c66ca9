# Called by ./muster test: prints the slowest test classes and the totals of the JUnit reports. Fails if a test failed, if
# none ran, or, with CI=true, if one was skipped.
# usage: summary.sh DIRECTORY    the directory that holds the modules
set -eu
export LC_ALL=C

# One line per class: seconds, name, tests, failed, skipped.
classes=$(find "$1"/*/target/surefire-reports "$1"/core/*/target/surefire-reports "$1"/lib/*/target/surefire-reports \
    "$1"/*/target/failsafe-reports -name 'TEST-*.xml' 2>/dev/null \
    -exec grep -h -m 1 '<testsuite ' {} + | awk '
    function attribute(name) {
        match($0, " " name "=\"[^\"]*\"")
        return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
    }
    { print attribute("time"), attribute("name"), attribute("tests"), attribute("errors") + attribute("failures"),
        attribute("skipped") }' | sort -rn)

echo "$classes" | awk -v ci="${CI:-false}" '
    NF == 0 { next }
    NR == 1 { print "slowest test classes:" }
    NR <= 10 { printf "%6.0f s  %s\n", $1, $2 }
    $4 > 0 { problems = problems "failed: " $2 "\n" }
    $5 > 0 { problems = problems "skipped: " $2 "\n" }
    { tests += $3; failed += $4; skipped += $5 }
    END {
        printf "%s%d passed, %d failed, %d skipped\n", problems, tests - failed - skipped, failed, skipped
        if (tests == 0) print "no test ran: check the build output, the tier and the test names"
        if (skipped > 0 && ci == "true") print "with CI=true, a skipped test is a failure: run ./muster setup"
        exit tests == 0 || failed > 0 || (skipped > 0 && ci == "true")
    }'
