# Called by ./muster release, in the repository's root: checks that the commit can be released, and prints its version.
# A snapshot is checked as the release that it leads to, as a rehearsal.
# $1: the expected version or its tag, if any
set -eu
problems=0

problem() {
    echo "./muster release: $*" >&2
    problems=$((problems + 1))
}

# The lines of standard input between a heading and the next one of its level or above. $1: the heading
section() {
    awk -v heading="$1" -v level="${1%% *}" '
        $1 ~ /^#+$/ && length($1) <= length(level) { inside = $0 == heading; next }
        inside'
}

git rev-parse --quiet --verify HEAD >/dev/null 2>&1 || {
    problem "a release is built from a commit; run it in a Git clone"
    exit 1
}
changed=$(git status --porcelain)
[ -z "$changed" ] || problem "commit or remove these changes, which a release would lack:
$changed"

version=$(sed -n 's,^  <version>\(.*\)</version>$,\1,p' pom.xml)
number=${version%-SNAPSHOT}
echo "$number" | grep -qxE '(0|[1-9][0-9]*)(\.(0|[1-9][0-9]*)){2}' || {
    problem "the version '$version' in pom.xml must be like 1.2.3 or 1.2.3-SNAPSHOT"
    exit 1
}
[ $# = 0 ] || [ "${1#v}" = "$version" ] ||
    problem "pom.xml has the version $version, not ${1#v}; set it as docs/develop/release.md describes"

git ls-files '*/pom.xml' | xargs -r grep -l '<parent>' | xargs -r grep -LF "<version>$version</version>" | grep . >&2 &&
    problem "these POMs lack the version $version; set it in all modules"
grep -qF "<version>$version</version>" docs/use/embedded.md ||
    problem "the dependency in docs/use/embedded.md must have the version $version"
for field in version appVersion; do
    grep -qxF "$field: $number" dist/helm/muster/Chart.yaml || problem "$field in dist/helm/muster/Chart.yaml must be $number"
done

if tagged=$(git rev-parse --quiet --verify "refs/tags/v$number^{commit}"); then
    [ "$tagged $version" = "$(git rev-parse HEAD) $number" ] ||
        problem "$number is already released, as the tag v$number; raise the version"
fi

if [ "$version" = "$number" ]; then
    heading="## $number" notes="### Upgrade notes for $number"
else
    heading="## Unreleased" notes="### Upgrade notes"
fi
first=$(grep -m 1 '^## ' CHANGELOG.md || true)
previous=$(grep '^## ' CHANGELOG.md | sed -n '2s/^## //p')
if [ "$first" != "$heading" ]; then
    problem "the first section of CHANGELOG.md must be '$heading', not '$first'"
else
    section "$heading" <CHANGELOG.md | sed "/^$notes\$/,\$d" | grep -q '^- ' ||
        problem "'$heading' in CHANGELOG.md lists no change"
    section "$heading" <CHANGELOG.md | section "$notes" | grep -q '^[^#]' ||
        problem "'$heading' in CHANGELOG.md needs the section '$notes'; write 'None.' there if that is true"
    [ "$(printf '%s\n' "$previous" "$number" | sort -V | head -n 1)" != "$number" ] ||
        problem "the version $number must be higher than that of the previous release, $previous"
fi
anchor=$(echo "${notes#'### '}" | tr 'U ' 'u-' | tr -d .)
grep -qF "CHANGELOG.md#$anchor)" docs/operate/upgrade.md || problem "docs/operate/upgrade.md must link to CHANGELOG.md#$anchor"

[ $problems = 0 ] || exit 1
echo "$version"
