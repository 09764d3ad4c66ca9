package io.muster.keyspace.wire;

import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client's HTTP request to `/v2/keys`. Source: `api.md` of etcd 2.3.
///
/// Its fields are in alphabetical order and encoded as in Go's `net/url`, like those of the original etcdctl.
///
/// @param target path and query
/// @param form the urlencoded body; empty for none
public record V2Request(String method, String target, String form) {
    private static final String UNRESERVED = "-_.~";

    /// The request for a change.
    public static V2Request of(KeyCommand command) {
        return switch (command) {
            case Command.Create create -> {
                Map<String, String> form = form(create.dir(), create.value(), create.ttl(), false);
                yield write("PUT", create.key(), query(create.dir(), "false"), form);
            }
            case Command.CreateInOrder create -> {
                Map<String, String> form = form(create.dir(), create.value(), create.ttl(), false);
                yield write("POST", create.directory(), query(create.dir(), ""), form);
            }
            case Command.Set set -> {
                Map<String, String> form = form(set.dir(), set.value(), set.ttl(), set.refresh());
                yield write("PUT", set.key(), query(set.dir(), ""), form);
            }
            case Command.Update update -> {
                Map<String, String> form = form(update.dir(), update.value(), update.ttl(), update.refresh());
                yield write("PUT", update.key(), query(update.dir(), "true"), form);
            }
            case Command.CompareAndSwap swap -> {
                Map<String, String> form = form(false, swap.value(), swap.ttl(), swap.refresh());
                yield write("PUT", swap.key(), condition(swap.condition()), form);
            }
            case Command.Delete delete -> {
                Map<String, String> query = query(delete.dir(), "");
                if (delete.recursive()) {
                    query.put("recursive", "true");
                }
                yield new V2Request("DELETE", target(delete.key(), query), "");
            }
            case Command.CompareAndDelete delete ->
                new V2Request("DELETE", target(delete.key(), condition(delete.condition())), "");
        };
    }

    /// The request for a read.
    public static V2Request of(Read read) {
        Map<String, String> query = new TreeMap<>();
        query.put("quorum", String.valueOf(read.consistency() == Read.Consistency.LINEARIZABLE));
        query.put("recursive", String.valueOf(read.recursive()));
        query.put("sorted", String.valueOf(read.sorted()));
        return new V2Request("GET", target(read.key(), query), "");
    }

    /// The long poll for one event, even if [WatchRequest#stream] is set. A stream that begins in the history would end
    /// after one event.
    public static V2Request of(WatchRequest follow) {
        Map<String, String> query = new TreeMap<>();
        query.put("wait", "true");
        query.put("recursive", String.valueOf(follow.recursive()));
        query.put("waitIndex", Long.toUnsignedString(follow.sinceIndex()));
        return new V2Request("GET", target(follow.key(), query), "");
    }

    /// Encodes a path; slashes stay.
    public static String encodePath(String path) {
        return encode(path, UNRESERVED + "/$&+,:;=@", "%20");
    }

    /// Encodes a name or a value of a query or form.
    public static String encodeField(String text) {
        return encode(text, UNRESERVED, "+");
    }

    private static V2Request write(String method, Key key, Map<String, String> query, Map<String, String> form) {
        return new V2Request(method, target(key, query), encode(form));
    }

    private static Map<String, String> query(boolean dir, String prevExist) {
        Map<String, String> query = new TreeMap<>();
        if (dir) {
            query.put("dir", "true");
        }
        if (!prevExist.isEmpty()) {
            query.put("prevExist", prevExist);
        }
        return query;
    }

    private static Map<String, String> form(boolean dir, String value, @Nullable Duration ttl, boolean refresh) {
        Map<String, String> form = new TreeMap<>();
        if (!dir && !refresh) {
            form.put("value", value);
        }
        if (ttl != null) {
            form.put("ttl", String.valueOf(ttl.toSeconds()));
        }
        if (refresh) {
            form.put("refresh", "true");
        }
        return form;
    }

    private static Map<String, String> condition(Condition condition) {
        Map<String, String> query = new TreeMap<>();
        if (!condition.prevValue().isEmpty()) {
            query.put("prevValue", condition.prevValue());
        }
        if (condition.prevIndex() != 0) {
            query.put("prevIndex", Long.toUnsignedString(condition.prevIndex()));
        }
        return query;
    }

    private static String target(Key key, Map<String, String> query) {
        String path = "/v2/keys" + encodePath(key.path());
        return query.isEmpty() ? path : path + "?" + encode(query);
    }

    private static String encode(Map<String, String> fields) {
        StringBuilder encoded = new StringBuilder();
        for (Map.Entry<String, String> field : fields.entrySet()) {
            encoded.append(encoded.isEmpty() ? "" : "&").append(encodeField(field.getKey()));
            encoded.append('=').append(encodeField(field.getValue()));
        }
        return encoded.toString();
    }

    private static String encode(String text, String kept, String blank) {
        StringBuilder encoded = new StringBuilder(text.length() + 16);
        for (byte octet : Utf8.encode(text)) {
            char c = (char) (octet & 0xff);
            if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || kept.indexOf(c) >= 0) {
                encoded.append(c);
            } else if (c == ' ') {
                encoded.append(blank);
            } else {
                encoded.append('%').append(hex(c >> 4)).append(hex(c & 15));
            }
        }
        return encoded.toString();
    }

    private static char hex(int digit) {
        return "0123456789ABCDEF".charAt(digit);
    }
}
