package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "upd, update updatedir",
        "member re, remove",
        "--endpoints http://member --debug ls --r, --recursive",
        "role grant --rea, --read --readwrite",
        "completion z, zsh",
        "--no-s, --no-sync",
        "get /a, /app/ /apple",
        "-o json set /app/, /app/x",
        "get /web/10.0.0.1:, 80",
        "member list /a, ''",
        "lease ke, keep-alive",
        "get --from, --from-key",
        "del jobs/, jobs/1 jobs/2",
        "get jobs/, ''"
    })
    @Tag("integration")
    void bashCompletesVerbsOptionsAndKeys(String typed, String offered) throws Exception {
        assertEquals(offered, complete(typed.split(" ")));
    }

    @Test
    @Tag("integration")
    void keyNamesAreQuotedAndNeverExpanded() throws Exception {
        String offered = complete("get", "/odd/");
        assertFalse(Files.exists(directory.resolve("ran")));
        assertEquals("/odd/\\$\\(touch\\ ran\\) /odd/\\`touch\\ ran\\` /odd/\\* /odd/a\\ b/", offered);
        assertEquals("/odd/a\\ b/", complete("get", "/odd/a\\ "));
        assertEquals("/odd/a\\ b/c", complete("get", "/odd/a\\ b/"));
    }

    @Test
    void anotherShellIsRefused() {
        assertEquals(
                new CommandLine(1, "", "no completion for 'fish'; there is bash and zsh\n"),
                CommandLine.run(Map.of(), "", List.of("completion", "fish")));
    }

    private String complete(String... typed) throws IOException, InterruptedException {
        // The command that the script runs to complete keys.
        Path etcdctl = Files.writeString(directory.resolve("etcdctl"), """
                #!/bin/sh
                case "$*" in
                *'ls -p /') printf '/app/\\n/apple\\n/b\\n' ;;
                *'ls -p /app/') printf '/app/x\\n' ;;
                *'ls -p /web/') printf '/web/10.0.0.1:80\\n' ;;
                *'ls -p /odd/') printf '%s\\n' '/odd/$(touch ran)' '/odd/`touch ran`' '/odd/*' '/odd/a b/' ;;
                *'ls -p /odd/a b/') printf '/odd/a b/c\\n' ;;
                *'--keys-only -w simple -- jobs/') printf 'jobs/1\\n\\njobs/2\\n\\n' ;;
                esac
                """);
        assertEquals(true, etcdctl.toFile().setExecutable(true));
        CommandLine script =
                CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", "http://127.0.0.1:1"), "", List.of("completion", "bash"));
        assertEquals("", script.err());
        Path test = Files.writeString(directory.resolve("test.bash"), script.out() + """
                COMP_LINE="etcdctl $*"
                COMP_POINT=${#COMP_LINE}
                word=${!#}
                # bash passes only the text after the last colon
                _etcdctl etcdctl "${word##*:}"
                echo "${COMPREPLY[*]}"
                """);
        Path program = Prerequisites.program("bash", "bash");
        List<String> line = new ArrayList<>(List.of(program.toString(), test.toString()));
        line.addAll(List.of(typed));
        ProcessBuilder bash =
                new ProcessBuilder(line).directory(directory.toFile()).redirectErrorStream(true);
        bash.environment().merge("PATH", directory.toString(), (path, first) -> first + ":" + path);
        bash.environment().remove("ETCDCTL_API");
        Process ran = bash.start();
        String document = new String(ran.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, ran.waitFor(), document);
        return document.strip();
    }
}
