package io.muster.bench.fuzz;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// The generator of scripts with many collisions: few keys, few values, and directories and files with the same
/// names.
final class Generator {
    private static final String KEYS = "/v2/keys";
    private static final String FOLDER = KEYS + "{prefix}";
    private static final String ROOT = KEYS + "/";
    private static final List<RequestForm> MANNERS = List.of(RequestForm.values());

    private final RandomGenerator random;

    /// @param seed the seed of the run
    /// @param script the number of the script in the run
    Generator(long seed, int script) {
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed * 1_000_003 + script);
    }

    /// A script with this number of steps, and a final one that ends its watches.
    List<Step> script(int steps) {
        List<Step> script = new ArrayList<>();
        // Rare, since it takes a second.
        int fadesAt = random.nextInt(2 * steps);
        while (script.size() < steps) {
            if (script.size() == fadesAt) {
                addFading(script, steps);
            }
            script.add(step());
        }
        List<Step> whole = new ArrayList<>(script.subList(0, steps));
        whole.add(new Step.EndWatches());
        return whole;
    }

    private Step step() {
        int kind = random.nextInt(210);
        if (kind < 34) {
            return request("GET", target(), pick(Vocabulary.READ_FLAGS), "");
        } else if (kind < 120) {
            return write(ttl());
        } else if (kind < 138) {
            return request("DELETE", target(), pick(Vocabulary.DELETE_FLAGS), "");
        } else if (kind < 148) {
            return request("DELETE", target(), pick(Vocabulary.CONDITIONS) + maybe("&recursive=true"), "");
        } else if (kind < 162) {
            String method = pick(List.of("GET", "PUT", "POST", "DELETE", "HEAD"));
            String fields = pick(Vocabulary.BAD_FIELDS) + maybe("&" + pick(Vocabulary.BAD_FIELDS));
            return random.nextBoolean() ? request(method, target(), fields, "") : request(method, target(), "", fields);
        } else if (kind < 184) {
            return odd();
        } else if (kind < 192) {
            return root();
        }
        return watch();
    }

    /// A write of any kind, with its fields in the query or in the body.
    private Step.Request write(String ttl) {
        int kind = random.nextInt(86);
        if (kind < 30) {
            return write("PUT", "value=" + pick(Vocabulary.VALUES) + ttl);
        } else if (kind < 42) {
            return write("PUT", "dir=true" + ttl);
        } else if (kind < 60) {
            String fields = "value=" + pick(Vocabulary.VALUES) + "&" + pick(Vocabulary.CONDITIONS);
            return write("PUT", fields + maybe("&prevExist=true") + ttl);
        } else if (kind < 70) {
            return write(
                    "PUT",
                    pick(Vocabulary.EXISTENCE) + maybe("&value=" + pick(Vocabulary.VALUES)) + maybe("&dir=true") + ttl);
        } else if (kind < 78) {
            String fields = "refresh=true" + (ttl.isEmpty() ? "&ttl=300" : ttl);
            return write("PUT", fields + maybe("&prevExist=true") + maybe("&" + pick(Vocabulary.CONDITIONS)));
        }
        return write("POST", "value=" + pick(Vocabulary.VALUES) + maybe("&dir=true") + ttl);
    }

    private Step.Request write(String method, String fields) {
        String all = fields + (random.nextInt(12) == 0 ? "&noValueOnSuccess=true" : "");
        return random.nextInt(3) == 0 ? request(method, target(), all, "") : request(method, target(), "", all);
    }

    private Step odd() {
        return switch (random.nextInt(7)) {
            case 0 -> request(pick(List.of("PATCH", "OPTIONS", "HEAD", "TRACE", "get")), target(), "", "");
            case 1, 2 -> {
                String method = pick(List.of("GET", "PUT", "POST", "DELETE", "HEAD", "OPTIONS", "PATCH"));
                yield request(method, FOLDER + pick(Vocabulary.ODD_TARGETS), maybe("value=1"), "");
            }
            case 3 -> request(pick(List.of("PUT", "POST")), target(), "", pick(Vocabulary.BAD_FORMS));
            case 4 -> {
                String method = pick(List.of("GET", "PUT", "POST", "DELETE"));
                yield request(method, target(), pick(Vocabulary.BAD_FORMS), maybe("value=7"));
            }
            case 5 -> request("GET", target(), "wait=true&quorum=true", "");
            default -> request(pick(List.of("PUT", "POST", "DELETE", "HEAD")), target(), "wait=true", "");
        };
    }

    private Step root() {
        return switch (random.nextInt(4)) {
            case 0, 1 -> request("GET", root(random.nextInt(4)), pick(Vocabulary.READ_FLAGS), "");
            case 2 -> {
                String ttl = random.nextInt(3) == 0 ? "&ttl=100" : "";
                yield request(
                        "POST",
                        root(random.nextInt(4)),
                        "",
                        "value=" + pick(Vocabulary.VALUES) + maybe("&dir=true") + ttl);
            }
            default -> {
                String fields = pick(List.of("", "recursive=true", "prevValue=1", "dir=true", "refresh=true&ttl=9"));
                yield request(pick(List.of("PUT", "DELETE", "HEAD")), root(random.nextInt(4)), fields, "");
            }
        };
    }

    private static String root(int form) {
        return form == 0 ? KEYS : ROOT;
    }

    private Step watch() {
        String query = "wait=true" + maybe("&recursive=true") + maybe("&stream=true");
        String from = pick(List.of("", "", "&waitIndex={index-0}", "&waitIndex={index-5}", "&waitIndex={index+1}"))
                + (random.nextInt(20) == 0 ? "&waitIndex={index-1100}" : "");
        String target = random.nextInt(10) == 0 ? ROOT : target();
        return new Step.Watch(
                target, query + from, random.nextInt(10) == 0 ? RequestForm.OLD_VERSION : RequestForm.PLAIN);
    }

    private String ttl() {
        int kind = random.nextInt(100);
        return kind < 75 ? "" : "&ttl=" + pick(kind < 98 ? Vocabulary.LONG_TTLS : Vocabulary.HUGE_TTLS);
    }

    /// Adds several short times to live among reads and watches, the wait for their expiry, and reads of its
    /// events.
    private void addFading(List<Step> script, int steps) {
        int writes = 1 + random.nextInt(5);
        for (int i = 0; i < writes; i++) {
            if (random.nextInt(3) == 0) {
                script.add(watch());
            }
            script.add(write("&ttl=1"));
            if (random.nextInt(3) == 0) {
                script.add(request("GET", target(), pick(Vocabulary.READ_FLAGS), ""));
            }
        }
        if (random.nextInt(3) == 0) {
            script.add(write("&ttl=0"));
        }
        if (script.size() < steps) {
            script.add(new Step.Settle());
            String from = "&waitIndex={index-" + random.nextInt(writes) + "}";
            script.add(new Step.Watch(target(), "wait=true" + from + maybe("&recursive=true"), RequestForm.PLAIN));
        }
    }

    private Step.Request request(String method, String target, String query, String form) {
        RequestForm manner = random.nextInt(8) == 0 ? pick(MANNERS) : RequestForm.PLAIN;
        return new Step.Request(method, target, query, form, manner);
    }

    private String target() {
        return FOLDER + pick(Vocabulary.KEYS);
    }

    private String maybe(String text) {
        return random.nextInt(4) == 0 ? text : "";
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
