package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The format of what a cluster stores at its discovery token: one `name=value` line for each fact, and then the
/// signature of a [TokenCredential]. Unknown lines are ignored.
public record SignedLines(String text) {
    /// The length of the longest text, which is ASCII.
    public static final int BYTES_MAX = 16 << 10;

    /// A text without facts.
    public static final SignedLines EMPTY = new SignedLines("format=1\n");

    /// Reads a text without checking its signature; empty when it is malformed.
    ///
    /// @param reader throws [IllegalArgumentException] for a malformed text
    public static <T> Optional<T> parse(String text, Function<SignedLines, T> reader) {
        if (text.length() > BYTES_MAX
                || !text.startsWith(EMPTY.text)
                || !text.chars().allMatch(c -> c == '\n' || (c >= ' ' && c <= '~'))) {
            return Optional.empty();
        }
        try {
            return Optional.of(reader.apply(new SignedLines(text)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private List<String> values(String name) {
        return text.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    /// The value of the last line with this name.
    ///
    /// @throws IllegalArgumentException when the value is missing or empty
    public String value(String name) {
        List<String> values = values(name);
        if (values.isEmpty() || values.getLast().isEmpty()) {
            throw new IllegalArgumentException("no " + name);
        }
        return values.getLast();
    }

    /// The members in the lines with this name.
    ///
    /// @throws IllegalArgumentException when a line is not an ID, a name and peer URLs
    public List<MemberInfo> members(String name) {
        return values(name).stream().map(SignedLines::parseMember).toList();
    }

    public SignedLines with(String name, String value) {
        return new SignedLines(text + name + "=" + value + "\n");
    }

    public SignedLines with(String name, List<MemberInfo> members) {
        SignedLines lines = this;
        for (MemberInfo member : members) {
            String urls =
                    member.peerUrls().stream().map(url -> " " + encode(url)).collect(Collectors.joining());
            lines = lines.with(name, member.hexId() + " " + encode(member.name()) + urls);
        }
        return lines;
    }

    private static MemberInfo parseMember(String text) {
        List<String> fields = Arrays.stream(text.split(" ", -1))
                .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
                .toList();
        if (fields.size() < 3) {
            throw new IllegalArgumentException("a member has an ID, a name and peer URLs");
        }
        return new MemberInfo(
                Long.parseUnsignedLong(fields.get(0), 16),
                fields.get(1),
                fields.stream().skip(2).map(PeerUrl::check).toList(),
                List.of());
    }

    private static String encode(String field) {
        return URLEncoder.encode(field, StandardCharsets.UTF_8)
                .replace("%3A", ":")
                .replace("%2F", "/");
    }
}
