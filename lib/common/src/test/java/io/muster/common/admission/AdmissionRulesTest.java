package io.muster.common.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdmissionRulesTest {

    @Test
    void placeholdersMatchOneSegmentOrTheRest() {
        Route route = new Route("GET", "/a/{name}/b/*", Audience.ANYONE, Body.IGNORED);

        assertTrue(route.matches("GET", "/a/x/b/"));
        assertEquals("{y", route.segment("name", "/a/{y/b/c/d"));
        assertEquals("c/d", route.rest("/a/x/b/c/d"));
        assertFalse(route.matches("PUT", "/a/x/b/"));
        for (String path : List.of("/a//b/", "/a/x/y/b/", "/a/x/b", "/a/x/bc/", "/a/", "/")) {
            assertFalse(route.matches("GET", path), path);
        }
    }

    @Test
    void portRefusesAnAudienceThatItCannotCheck() {
        RouteTable<String, String> table = new RouteTable<>("metrics", Set.of(Audience.ANYONE));
        Route route = new Route("GET", "/secret", Audience.ADMIN, Body.IGNORED);

        assertThrows(IllegalArgumentException.class, () -> table.add(route, "handler"));
    }

    @Test
    void bracketsInStringsAreNotLevels() {
        assertEquals(
                2,
                Nesting.ofJson("{\"a\":\"[[\\\"[[\\\\\",\"b\":[]}".getBytes(UTF_8))
                        .levels());
        assertFalse(Nesting.ofJson("[".repeat(1_000).getBytes(UTF_8)).isTooDeep());
        assertTrue(Nesting.ofJson(("]]" + "[".repeat(1_001)).getBytes(UTF_8)).isTooDeep());
    }

    @Test
    void reservationReleasesItsUnitsOnce() throws InterruptedException {
        Budget budget = new Budget("10 bytes", 10);
        Reservation first = budget.reserve();
        Reservation second = budget.reserve();
        assertTrue(first.grow(8));
        assertFalse(second.growWithin(3, Duration.ZERO));

        first.close();
        first.close();

        assertFalse(first.grow(1));
        assertTrue(second.growWithin(3, Duration.ofMinutes(1)));
        assertEquals(3, budget.used());
    }
}
