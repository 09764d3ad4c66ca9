package io.muster.common.os;

import java.nio.file.Files;
import java.nio.file.Path;

/// Locates the pages of the manual that messages refer to.
public final class Manual {
    /// The launchers set this to the distribution's directory `manual`.
    public static final String PROPERTY = "muster.manual";

    private Manual() {}

    /// The installed file of a page. Without a distribution, as in the Java library, its path in the repository.
    ///
    /// @param page its path in the repository, which `ManualLinksTest` checks
    public static String page(String page) {
        String manual = System.getProperty(PROPERTY);
        return manual != null && Files.isRegularFile(Path.of(manual, page))
                ? Path.of(manual, page).normalize().toString()
                : page;
    }
}
