package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.member.peer.AddressRecord.Phase;
import io.muster.storage.SimulatedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a data directory concludes from its flags and its listing, across restarts.
class AddressRecordTest {
    private static final List<String> A = List.of("http://a:2380");
    private static final List<String> B = List.of("http://b:2380");

    private final SimulatedFiles files = new SimulatedFiles(Path.of("/m"));

    @Test
    void newFlagsAreAMoveButANewListingIsNot() {
        assertEquals(Phase.SETTLED, start(A, A).addresses().phase());
        assertEquals(Phase.SETTLED, start(A, B).addresses().phase());
        assertEquals(Phase.CHANGED, start(B, A).addresses().phase());
        assertEquals(Phase.CHANGED, start(B, A).addresses().phase());
    }

    @Test
    void flagsWithoutAPeerUrlChangeNothing() {
        AddressRecord before = start(A, A).addresses();

        assertFalse(start(List.of(), A).followsFlags());
        assertEquals(before, start(A, A).addresses());
    }

    @Test
    void aMemberThatHasNotAppliedItsMoveAgainIsStillMoving() {
        Residence moved = start(B, A);
        moved.setAddresses(moved.addresses().settledAt(9));
        moved.save();

        assertTrue(start(B, B).addresses().isMoving(8));
        assertFalse(start(B, B).addresses().isMoving(9));
    }

    @Test
    void aFileWithoutTheRecordKeepsItsResidence() throws IOException {
        files.residence().save(files.residence().location() + " " + A + "\n10.0.0.1\nhttp://a:2380\n");

        assertEquals(Phase.DIFFERENT, start(A, B).addresses().phase());
        assertEquals(A, start(A, B).urls("10.0.0.1"));
    }

    private Residence start(List<String> configured, List<String> listed) {
        return Residence.open(files.residence(), configured, false, () -> List.of("10.0.0.1"))
                .startedWith(configured, listed);
    }
}
