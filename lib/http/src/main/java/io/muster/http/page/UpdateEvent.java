package io.muster.http.page;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/// Writes a [PageUpdate] as a server-sent event with JSON data, without a copy of its HTML.
final class UpdateEvent {
    private static final int PIECE_CHARS = 4 << 10;

    private UpdateEvent() {}

    static void write(PageUpdate update, OutputStream bytes) throws IOException {
        Writer out = new OutputStreamWriter(bytes, StandardCharsets.UTF_8);
        Writer escaped = new Escaping(out);
        out.write("event: update\ndata: {\"title\":\"");
        escaped.write(update.title());
        out.write("\",\"announcement\":\"");
        escaped.write(update.announcement());
        out.write("\",\"html\":\"");
        update.template().execute(update.model(), escaped);
        out.write("\"}\n\n");
        out.flush();
    }

    /// Writes the content of a JSON string.
    private static final class Escaping extends Writer {
        private final Writer out;
        private final StringBuilder piece = new StringBuilder();

        Escaping(Writer out) {
            this.out = out;
        }

        @Override
        public void write(char[] text, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += PIECE_CHARS) {
                piece.setLength(0);
                CharBuffer next = CharBuffer.wrap(text, offset + done, Math.min(PIECE_CHARS, length - done));
                JsonStringEncoder.getInstance().quoteAsString(next, piece);
                out.append(piece);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
