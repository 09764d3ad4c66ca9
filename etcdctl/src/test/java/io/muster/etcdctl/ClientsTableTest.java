package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.traffic.inventory.ClientRow;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `clients` at a terminal.
class ClientsTableTest {
    @Test
    void showsTheCertificateWhereThereIsRoom() {
        assertEquals("""
                NAME  ADDRESS   REQ/S  BYTES/S  WATCHES  TOP PREFIX  SEEN       EXPIRES     ISSUER  SERIAL  MEMBERS
                app   10.0.0.1  12345  120 MB   7        /app/ 90%   connected  2030-01-01  CN=ca   1f      m1
                  expires in 3 days""", ClientsCommand.forTerminal(List.of(row("app", "10.0.0.1", "/app/"))));
    }

    @Test
    void longTextWrapsWithin120ColumnsAndLosesNothing() {
        String address = "2001:1db8:aaaa:bbbb:cccc:dddd:eeee:ffff";
        String table = ClientsCommand.forTerminal(List.of(
                row("z".repeat(128), address + " via " + address, "q".repeat(200)),
                row("名".repeat(128), address, "😀".repeat(64))));

        table.lines().forEach(line -> assertTrue(line.replace("名", "__").length() <= 120, table));
        assertEquals(128, table.chars().filter(each -> each == 'z').count());
        assertEquals(200, table.chars().filter(each -> each == 'q').count());
        assertEquals(
                64, table.codePoints().filter(Character::isEmojiPresentation).count());
    }

    private static ClientRow row(String name, String address, String prefix) {
        return new ClientRow(
                name,
                address,
                "12345",
                "120 MB",
                "",
                "7",
                List.of(prefix + " 90%", "/other/ 10%"),
                "3 s ago",
                true,
                "CN=ca",
                "1f",
                "2030-01-01T00:00:00Z",
                "m1",
                List.of("expires in 3 days"));
    }
}
