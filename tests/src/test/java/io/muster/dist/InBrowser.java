package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Pages as somebody sees them in a real browser, which must not complain of anything that a test does not expect.
abstract class InBrowser {
    static final Path PICTURES = Path.of("target", "pages");

    @TempDir
    static Path directory;

    static Browser browser;

    @BeforeAll
    static void openBrowser() {
        browser = Browser.start(directory.resolve("profile"));
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void asAtFirst() {
        browser.scripts(true);
        browser.dark(false);
        browser.phone(false);
        browser.complaints();
    }

    @AfterEach
    void browserHasNothingToComplainOf() {
        assertEquals(List.of(), browser.complaints());
    }
}
