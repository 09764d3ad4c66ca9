package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.V3Command;
import io.muster.etcdctl.v3.V3Options;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Shell scripts that complete verbs, options and keys. They are generated from the verbs.
final class Completion {
    private static final String BASH = """
            # source <(etcdctl completion bash)
            _etcdctl() {
                local line=${COMP_LINE:0:COMP_POINT} last=$2 whole="" found IFS=$' \\t\\n'
                local -a typed
                # without -r, to remove the backslashes that earlier completions added
                read -a typed <<<"$line"
                read last <<<"$last"
                if [[ $line != *[[:space:]] || $line == *\\\\[[:space:]] ]]; then
                    whole=${typed[${#typed[@]}-1]}
                    typed=("${typed[@]:0:${#typed[@]}-1}")
                fi
                COMPREPLY=()
                # Key names are untrusted: compgen -W would expand them, and so would the command line without %q.
                while IFS= read -r found; do
                    [[ $found == "$whole"* ]] || continue
                    # of a word with a colon in it the shell replaces what is behind the colon
                    printf -v found %q "${found#"${whole%"$last"}"}"
                    COMPREPLY+=("$found")
                done < <(__etcdctl_candidates "$whole" "${typed[@]:1}")
                [[ ${#COMPREPLY[@]} != 1 || ${COMPREPLY[0]} != */ ]] || compopt -o nospace 2>/dev/null
            }
            complete -o default -F _etcdctl etcdctl
            """;
    private static final String ZSH = """
            #compdef etcdctl
            # source <(etcdctl completion zsh)
            _etcdctl() {
                local -a found
                found=("${(@f)$(__etcdctl_candidates "$words[CURRENT]" "${(@)words[2,CURRENT-1]}")}")
                compadd -S '' -q -- ${(M)found:#*/}
                compadd -- ${found:#*/}
            }
            compdef _etcdctl etcdctl
            """;

    private static final String CHOICE = """
            # $1: the word to complete; then those before it
            __etcdctl_candidates() {
                case ${ETCDCTL_API:-} in
                3) __etcdctl_v3 "$@" ;;
                "") { __etcdctl_v2 "$@"; __etcdctl_v3 "$@"; } | awk '!seen[$0]++' ;;
                *) __etcdctl_v2 "$@" ;;
                esac
            }
            """;
    private static final String V2_KEYS =
            "[[ $cur != /* ]] || command etcdctl \"${options[@]}\" ls -p \"${cur%/*}/\" 2>/dev/null";
    private static final String V3_KEYS = "[[ $cur != [!-]* ]] || command etcdctl \"${options[@]}\""
            + " get --prefix --keys-only -w simple -- \"$cur\" 2>/dev/null </dev/null | sed '/^$/d'";

    /// A command of either API.
    ///
    /// @param keys the shell command that lists keys for its arguments; empty for none
    private record Entry(String name, List<Flag> flags, List<Entry> children, String keys) {
        static Entry of(Verb verb) {
            return switch (verb) {
                case Verb.Leaf leaf ->
                    new Entry(leaf.name(), leaf.flags(), List.of(), leaf.usage().contains("key") ? V2_KEYS : "");
                case Verb.Group group ->
                    new Entry(
                            group.name(),
                            List.of(),
                            group.verbs().stream().map(Entry::of).toList(),
                            "");
            };
        }

        static Entry of(V3Command command) {
            // Without ETCDCTL_API, a command that both APIs have is v2's.
            String keys = (Verb.named(command.name(), VerbTable.ALL) == null ? "" : "[[ -z ${ETCDCTL_API:-} ]] || ")
                    + V3_KEYS;
            return switch (command) {
                case V3Command.Leaf leaf ->
                    new Entry(leaf.name(), leaf.flags(), List.of(), leaf.usage().matches(".key.*") ? keys : "");
                case V3Command.Group group ->
                    new Entry(
                            group.name(),
                            List.of(),
                            group.commands().stream().map(Entry::of).toList(),
                            "");
            };
        }

        Stream<Flag> allFlags() {
            return Stream.concat(flags.stream(), children.stream().flatMap(Entry::allFlags));
        }

        String words() {
            return Stream.concat(
                            children.stream().map(Entry::name), flags.stream().flatMap(flag -> spelled(flag).stream()))
                    .collect(Collectors.joining(" "));
        }
    }

    private Completion() {}

    /// The script for one shell.
    static String script(String shell, List<V3Command> v3) throws CommandFailure {
        String candidates = candidates(new Entry(
                        "v2",
                        GlobalOptions.FLAGS,
                        VerbTable.ALL.stream().map(Entry::of).toList(),
                        ""))
                + candidates(new Entry(
                        "v3", V3Options.FLAGS, v3.stream().map(Entry::of).toList(), ""))
                + CHOICE;
        return switch (shell) {
            case "bash" -> candidates + BASH;
            case "zsh" -> "#compdef etcdctl\n" + candidates + ZSH.substring(ZSH.indexOf('\n') + 1);
            default ->
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS, "no completion for '" + shell + "'; there is bash and zsh");
        };
    }

    // Both shells run this function. It prints the candidates for one position, one on each line.
    private static String candidates(Entry api) {
        List<String> groups = new ArrayList<>();
        StringBuilder cases = new StringBuilder();
        addCases("", api.children(), groups, cases);
        String valued = api.allFlags()
                .filter(flag -> flag.kind() != Flag.Kind.SWITCH)
                .flatMap(flag -> spelled(flag).stream())
                .distinct()
                .collect(Collectors.joining("|"));
        return """
                __etcdctl_%s() {
                    local cur=$1 verb="" skip="" word
                    local -a options
                    shift
                    for word in "$@"; do
                        [[ -n $verb ]] || options+=("$word")
                        if [[ -n $skip ]]; then
                            skip=""
                            continue
                        fi
                        case $word in
                        %s) skip=1 ;;
                        -*) ;;
                        *)
                            case $verb in
                            "") options=("${options[@]:0:${#options[@]}-1}") verb=$word ;;
                            %s) verb="$verb $word" ;;
                            esac
                            ;;
                        esac
                    done
                    case $verb in
                    "") printf '%%s\\n' %s ;;
                %s    esac
                }
                """.formatted(api.name(), valued, String.join("|", groups), api.words() + " help", cases.toString());
    }

    private static void addCases(String path, List<Entry> entries, List<String> groups, StringBuilder cases) {
        for (Entry entry : entries) {
            String name = path + entry.name();
            String words = name.equals("completion") ? "bash zsh" : entry.words();
            cases.append("    \"").append(name).append("\")\n");
            cases.append(words.isEmpty() ? "" : "        printf '%s\\n' " + words + "\n");
            cases.append(entry.keys().isEmpty() ? "" : "        " + entry.keys() + "\n");
            cases.append("        ;;\n");
            if (!entry.children().isEmpty()) {
                groups.add(name);
                addCases(name + " ", entry.children(), groups, cases);
            }
        }
    }

    private static List<String> spelled(Flag flag) {
        return flag.names().stream()
                .map(name -> (name.length() > 1 ? "--" : "-") + name)
                .toList();
    }
}
