package io.muster.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pages, updates and open tabs count against one budget.
@Tag("integration")
class PageBudgetTest {
    private static final int KB = 1 << 10;
    private static final Template TEXT = Mustache.compiler().compile("{{.}}");
    private static final String LARGE = "x".repeat(200 * KB);

    private final Budget budget = new Budget("its limit", 1_024 * KB);

    @Test
    void pageCountsUntilItsClientHasReadIt() {
        List<Long> held = new ArrayList<>();
        try (PageBuffer page = new PageBuffer(budget)) {
            page.write(new byte[48 * KB], 0, 48 * KB);
            assertThrows(
                    IOException.class,
                    () -> page.sendTo(
                            (_, _, callback) -> {
                                held.add(budget.used() / KB);
                                if (held.size() < 2) {
                                    callback.succeeded();
                                } else {
                                    callback.failed(new IOException("disconnected"));
                                }
                            },
                            true));
        }
        assertEquals(List.of(48L, 32L), held);
        assertEquals(0, budget.used());
    }

    @Test
    void onePageHasALimitOfItsOwn() {
        try (PageBuffer page = new PageBuffer(new Budget("its limit", Long.MAX_VALUE))) {
            page.write(new byte[PageBuffer.BYTES_MAX], 0, PageBuffer.BYTES_MAX);
            assertThrows(PageRefused.class, () -> page.write(0));
        }
    }

    @Test
    void smallPagesAreServedWhileLargeOnesWaitForMemory() throws Exception {
        PageSender pages = new PageSender(budget);
        Server server = new Server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (HttpClient browser = HttpClient.newHttpClient();
                LivePages live = new LivePages(pages)) {
            server.setHandler(handler(pages, live));
            server.start();
            URI base = server.getURI();
            Reservation others = budget.reserve();
            assertTrue(others.grow(400 * KB));

            HttpResponse<String> refused = browser.send(get(base, "/large"), BodyHandlers.ofString());
            assertEquals(503, refused.statusCode());
            assertTrue(refused.body().contains("its limit"), refused.body());
            assertEquals(
                    "small",
                    browser.send(get(base, "/small"), BodyHandlers.ofString()).body());

            try (Stream<String> lines =
                    browser.send(get(base, "/live"), BodyHandlers.ofLines()).body()) {
                var tab = lines.filter(line -> line.startsWith(":") || line.startsWith("data:"))
                        .iterator();
                assertEquals(":", tab.next(), "the update is postponed");
                assertTrue(others.grow(200 * KB));
                assertEquals(
                        503,
                        browser.send(get(base, "/live"), BodyHandlers.discarding())
                                .statusCode());

                others.close();
                String line = tab.next();
                while (line.equals(":")) {
                    line = tab.next();
                }
                assertTrue(line.contains(LARGE));
                Eventually.await(
                        "an idle tab holds only its own share", () -> budget.used() > 0 && budget.used() < 16 * KB);
            }
            assertEquals(
                    LARGE,
                    browser.send(get(base, "/large"), BodyHandlers.ofString()).body());
        } finally {
            server.stop();
        }
        Eventually.await("all memory is released", () -> budget.used() == 0);
    }

    private static Handler handler(PageSender pages, LivePages live) {
        LiveSource source = new LiveSource() {
            @Override
            public AutoCloseable subscribe(Runnable changed) {
                return () -> {};
            }

            @Override
            public Optional<PageUpdate> now() {
                return Optional.of(new PageUpdate("", "", TEXT, LARGE));
            }
        };
        return new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                PageSender.later(request, response, callback, () -> {
                    switch (request.getHttpURI().getPath()) {
                        case "/live" -> live.follow(source, request, response, callback);
                        case "/large" -> pages.build(() -> new Page(200, TEXT, LARGE), response, callback);
                        default -> pages.send(new Page(200, TEXT, "small"), response, callback);
                    }
                });
                return true;
            }
        };
    }

    private static HttpRequest get(URI base, String path) {
        return HttpRequest.newBuilder(base.resolve(path)).build();
    }
}
