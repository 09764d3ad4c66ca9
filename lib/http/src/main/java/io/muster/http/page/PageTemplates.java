package io.muster.http.page;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The templates of one program's pages. They escape every value, and fail at a name that the model lacks.
///
/// A template includes others of its program, and the frame of all pages: `head` and `foot`, which include the
/// program's own `banner` and `footnote`, and `live-page` around the program's `live`.
public final class PageTemplates {
    private final Class<?> home;
    private final Mustache.Compiler compiler = Mustache.compiler().withLoader(this::text);

    /// @param home a class beside whose package the program's templates are
    public PageTemplates(Class<?> home) {
        this.home = home;
    }

    public Template compile(String name) {
        return compiler.compile(text(name));
    }

    private Reader text(String name) {
        String file = name + ".mustache";
        try (InputStream own = home.getResourceAsStream(file)) {
            byte[] text = own == null ? Assets.read(file) : own.readAllBytes();
            return Reader.of(new String(text, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
