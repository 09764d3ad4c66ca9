package io.muster.common.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MetricsTextTest {
    @Test
    void valuesAndBoundsArePrintedAsInGo() {
        assertEquals("""
                leader 1
                keys 999999
                quota 2.147483648e+09
                drift -0.25
                fsync_bucket{le="1"} 1e+06
                fsync_bucket{type="a",le="0.0001"} 0
                fsync_bucket{le="1e-05",type="a"} 7
                fsync_bucket{le="+Inf"} 7
                size{quantile="1"} NaN
                limit +Inf
                """, MetricsText.withGoNumbers("""
                leader 1.0
                keys 999999.0
                quota 2.147483648E9
                drift -0.25
                fsync_bucket{le="1.0"} 1000000
                fsync_bucket{type="a",le="1.0E-4"} -0.0
                fsync_bucket{le="1.0E-5",type="a"} 7
                fsync_bucket{le="+Inf"} 7
                size{quantile="1.0"} NaN
                limit +Inf
                """));
    }

    @Test
    void commentsAndOtherLabelsStay() {
        String text = """
                # HELP version Since 3.0
                version{cluster_version="3.0",role="1.0",name="a\r b,le=\\"1.0\\"} 2.0"} 1
                """;

        assertEquals(text, MetricsText.withGoNumbers(text));
    }
}
