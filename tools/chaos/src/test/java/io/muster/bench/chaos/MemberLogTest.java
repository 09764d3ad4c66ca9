package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberLogTest {
    private static final String NEWS = "2026-12-18 04:00:00.000 INFO RoleLog - a1 became leader at term 2";
    private static final String FAULT = "2026-12-18 04:00:01.000 ERROR MicroRaftEngine - the member cannot go on";

    @Test
    void eachEntryIsToldOnceWithWhatFollowsIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("a.log");
        MemberLog log = new MemberLog(file);
        assertEquals(List.of(), log.news());

        Files.writeString(file, NEWS + "\n" + FAULT + "\njava.io.IOException: full\n\tat a.B.c(B.java:1)\n2026-12");
        assertEquals(List.of(NEWS, FAULT + "\njava.io.IOException: full\n\tat a.B.c(B.java:1)"), log.news());

        Files.writeString(file, NEWS.substring("2026-12".length()) + "\n", StandardOpenOption.APPEND);
        assertEquals(List.of(NEWS), log.news());
        assertEquals(List.of(), log.news());
    }
}
