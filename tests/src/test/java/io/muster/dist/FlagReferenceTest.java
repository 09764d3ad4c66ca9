package io.muster.dist;

import io.muster.testing.Golden;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FlagReferenceTest {
    @Test
    void flagReferenceIsUpToDate() throws Exception {
        Golden.check(Path.of("../docs/reference/flags.md"), FlagReference.markdown());
    }
}
