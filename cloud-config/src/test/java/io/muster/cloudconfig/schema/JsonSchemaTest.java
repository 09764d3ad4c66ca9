package io.muster.cloudconfig.schema;

import io.muster.testing.Golden;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class JsonSchemaTest {
    @Test
    void theSchemaThatEditorsLoadIsThatOfTheParser() {
        Golden.check(Path.of("../docs/cloud-config.schema.json"), JsonSchema.text());
    }
}
