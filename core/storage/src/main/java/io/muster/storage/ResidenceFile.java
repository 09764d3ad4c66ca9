package io.muster.storage;

import java.io.IOException;
import java.util.Optional;

/// The record of where a member has run, with which it tells its data directory from a copy.
public interface ResidenceFile {
    /// One line that stays the same for these files across restarts, and differs for a copy on the same
    /// machine.
    String location() throws IOException;

    /// Empty when none was saved.
    Optional<String> read() throws IOException;

    void save(String text) throws IOException;
}
