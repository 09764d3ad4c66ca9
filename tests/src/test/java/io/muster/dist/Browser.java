package io.muster.dist;

import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.support.ui.WebDriverWait;

/// A real browser without a screen, with nothing left of an earlier visit.
final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int WIDTH = 1100;
    private static final int HEIGHT = 900;
    private static final int PHONE_WIDTH = 390;
    private static final int TABS_MAX = 40;

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /// @param profile an empty directory
    static Browser start(Path profile) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(Prerequisites.program("chromium", "chromium").toFile());
        options.addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + profile,
                "--window-size=" + WIDTH + "," + HEIGHT);
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(
                        Prerequisites.program("chromedriver", "chromium-driver").toFile())
                .usingAnyFreePort()
                .build();
        return new Browser(new ChromeDriver(service, options));
    }

    void open(String url) {
        driver.get(url);
    }

    String url() {
        return String.valueOf(driver.getCurrentUrl());
    }

    String title() {
        return String.valueOf(driver.getTitle());
    }

    WebElement find(String css) {
        return driver.findElement(By.cssSelector(css));
    }

    List<WebElement> all(String css) {
        return driver.findElements(By.cssSelector(css));
    }

    String text(String css) {
        return find(css).getText();
    }

    /// Waits until an element says something, without loading the page again.
    void await(String css, String words) {
        new WebDriverWait(driver, PATIENCE)
                .withMessage(() -> "'" + words + "' in " + css + "; the page says:\n" + text("body"))
                .until(_ -> all(css).stream().anyMatch(element -> said(element).contains(words)));
    }

    /// What a script says; values as WebDriver has them.
    @Nullable
    Object run(String script) {
        return ((JavascriptExecutor) driver).executeScript(script);
    }

    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    void tab() {
        press(Keys.TAB);
    }

    /// Goes on by keyboard until something has it whose description begins like that.
    void tabTo(String wanted) {
        for (int i = 0; i < TABS_MAX && !focused().startsWith(wanted); i++) {
            tab();
        }
        if (!focused().startsWith(wanted)) {
            throw new AssertionError("the keyboard does not reach '" + wanted + "', but " + focused());
        }
    }

    /// What has the keyboard, as a reader would be told.
    String focused() {
        return String.valueOf(run(
                "const e = document.activeElement;" + "return e.localName + ' ' + (e.ariaLabel || e.textContent.trim()"
                        + " || (e.labels && e.labels[0] ? e.labels[0].textContent.trim() : ''));"));
    }

    void dark(boolean dark) {
        command(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
    }

    void scripts(boolean run) {
        command("Emulation.setScriptExecutionDisabled", Map.of("value", !run));
    }

    void phone(boolean phone) {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of(
                        "width",
                        phone ? PHONE_WIDTH : WIDTH,
                        "height",
                        HEIGHT,
                        "deviceScaleFactor",
                        1,
                        "mobile",
                        phone));
    }

    /// Sets the size of the viewport, until the next call of [#phone].
    void screen(int width, int height) {
        command(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /// Takes a picture of the whole page.
    void picture(Path file) {
        Map<String, Object> taken =
                command("Page.captureScreenshot", Map.of("format", "png", "captureBeyondViewport", true));
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, Base64.getDecoder().decode(String.valueOf(taken.get("data"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Takes a picture for desk and phone, light and dark, if `-Dscreenshots` is set. No test reads them.
    void pictures(Path folder, String name) {
        if (!Boolean.getBoolean("screenshots")) {
            return;
        }
        picture(folder.resolve(name + ".png"));
        dark(true);
        picture(folder.resolve(name + "-dark.png"));
        phone(true);
        picture(folder.resolve(name + "-phone-dark.png"));
        dark(false);
        picture(folder.resolve(name + "-phone.png"));
        phone(false);
    }

    /// What the browser complained about since it was asked last: scripts that failed, policies that were broken.
    List<String> complaints() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }

    private Map<String, Object> command(String name, Map<String, Object> parameters) {
        return driver.executeCdpCommand(name, parameters);
    }

    // It may be replaced while it is looked at.
    private static String said(WebElement element) {
        try {
            return element.getText();
        } catch (org.openqa.selenium.StaleElementReferenceException e) {
            return "";
        } catch (WebDriverException e) {
            // ChromeDriver's error for an element that becomes stale during the call (Selenium issue 15401).
            if (String.valueOf(e.getMessage()).contains("does not belong to the document")) {
                return "";
            }
            throw e;
        }
    }
}
