package io.muster.member.peer;

import io.muster.common.os.Reason;
import io.muster.storage.ResidenceFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The evidence that this process is the one at its member's peer URL, for members that cannot dial that
/// URL.
///
/// Flags are no evidence: a copy of the data directory may be started with the same ones. So the member
/// records where it runs at its first start, and whenever another member reaches it at a URL. A copy
/// inherits the record, but its files or its machine's addresses differ, so it claims nothing until it is
/// reached itself. The listen addresses are left out, because a relay may be in front of them.
///
/// The same file holds the [AddressRecord], which a copy inherits.
///
/// May be used from any thread.
public final class Residence {
    /// That of a member without files. It never claims a URL.
    public static final Residence NONE = new Residence(null, "", List::of, null);

    private static final Logger LOG = LoggerFactory.getLogger(Residence.class);

    private final @Nullable ResidenceFile file;
    private final String place;
    private final Supplier<List<String>> addresses;
    private volatile @Nullable Stay stay;
    private volatile AddressRecord record = AddressRecord.NONE;
    private volatile Arrival arrival = Arrival.NONE;
    private volatile boolean followsFlags;

    /// @param place the location of the files, and the advertised peer URLs
    /// @param addresses those of the machine
    /// @param urls the peer URLs that led there
    private record Stay(String place, List<String> addresses, List<String> urls) {
        String toText() {
            return place + "\n" + String.join(",", addresses) + "\n" + String.join(",", urls) + "\n";
        }

        static Optional<Stay> parse(List<String> lines) {
            return lines.size() >= 3
                    ? Optional.of(new Stay(lines.get(0), split(lines.get(1)), split(lines.get(2))))
                    : Optional.empty();
        }

        private static List<String> split(String line) {
            return List.of(line.split(",", -1));
        }
    }

    private Residence(
            @Nullable ResidenceFile file, String place, Supplier<List<String>> addresses, @Nullable Stay stay) {
        this.file = file;
        this.place = place;
        this.addresses = addresses;
        this.stay = stay;
    }

    /// Reads the record. A member that cannot is still usable wherever it can be dialled.
    ///
    /// @param advertised the peer URLs of the member's configuration
    /// @param isNew whether no process has voted or stored entries in these files, so that no original can
    ///     exist
    /// @param addresses gives the IP addresses of this machine
    public static Residence open(
            ResidenceFile file, List<String> advertised, boolean isNew, Supplier<List<String>> addresses) {
        try {
            String place = file.location() + " " + advertised.stream().sorted().toList();
            Optional<String> saved = file.read();
            List<String> lines = saved.stream().flatMap(String::lines).toList();
            Stay stay =
                    Stay.parse(lines).filter(found -> found.place.equals(place)).orElse(null);
            Residence residence = new Residence(file, place, addresses, stay);
            residence.record = recordIn(lines).orElse(AddressRecord.NONE);
            residence.arrival =
                    lines.stream().skip(4).findFirst().map(Arrival::parse).orElse(Arrival.NONE);
            if (isNew && saved.isEmpty()) {
                residence.stay = new Stay(place, addresses.get(), advertised);
                residence.save();
            }
            return residence;
        } catch (IOException e) {
            LOG.warn("cannot read where this member has run; the others must dial it: {}", Reason.of(e));
            return NONE;
        }
    }

    /// Call after a forced start. The directory has its own history then, so it is no outdated copy, and may move.
    public static void forced(ResidenceFile file) throws IOException {
        List<String> lines = file.read().stream().flatMap(String::lines).toList();
        Optional<AddressRecord> copy = recordIn(lines).filter(found -> found.phase() == AddressRecord.Phase.COPY);
        if (copy.isPresent()) {
            file.save(String.join("\n", lines.subList(0, 3)) + "\n"
                    + copy.get().asChanged().toText() + "\n");
        }
    }

    /// Whether a data directory with this record has met another process of its member, and so never counts again.
    public static boolean isOutdated(Optional<String> saved) {
        return recordIn(saved.stream().flatMap(String::lines).toList())
                .filter(found -> found.phase() == AddressRecord.Phase.COPY)
                .isPresent();
    }

    private static Optional<AddressRecord> recordIn(List<String> lines) {
        return lines.stream().skip(3).findFirst().flatMap(AddressRecord::parse);
    }

    /// Notes the peer URLs of this start, and waits for the disk if they are news.
    ///
    /// @param configured empty if the operator has named none, so that the member does not move
    /// @param listed those that the data directory lists
    public Residence startedWith(List<String> configured, List<String> listed) {
        AddressRecord before = record;
        if (file != null) {
            followsFlags = !configured.isEmpty();
            record = before.equals(AddressRecord.NONE)
                    ? AddressRecord.first(configured, listed)
                    : before.startedWith(configured, listed);
        }
        if (!record.equals(before)) {
            save();
        }
        return this;
    }

    /// Whether the member is to be listed at its configured peer URLs.
    boolean followsFlags() {
        return followsFlags;
    }

    AddressRecord addresses() {
        return record;
    }

    /// Takes effect at once, and is durable after [#save].
    void setAddresses(AddressRecord next) {
        record = next;
    }

    Arrival arrival() {
        return arrival;
    }

    /// Takes effect at once, and is durable after [#save].
    void setArrival(Arrival next) {
        arrival = next;
    }

    /// The peer URLs that are known to lead to this process; empty if it may be a copy.
    ///
    /// @param source this machine's IP address on the connection that carries the claim; empty for a Unix
    ///     socket
    List<String> urls(String source) {
        Stay known = stay;
        return known != null && isSameMachine(known, source) ? known.urls : List.of();
    }

    private static boolean isSameMachine(Stay known, String source) {
        return source.isEmpty() || known.addresses.contains(source);
    }

    /// Records that another member has reached this process at a URL. Waits for the disk if that is news.
    ///
    /// @param listed this member's present peer URLs; earlier ones are forgotten
    synchronized void reachedAt(String url, List<String> listed) {
        Stay known = stay;
        List<String> now = addresses.get();
        Stream<String> earlier = known != null && known.addresses.equals(now) ? known.urls.stream() : Stream.empty();
        List<String> urls = Stream.concat(earlier.filter(listed::contains), Stream.of(url))
                .distinct()
                .sorted()
                .toList();
        Stay next = new Stay(place, now, urls);
        if (file != null && !next.equals(known)) {
            stay = next;
            save();
        }
    }

    synchronized void save() {
        if (file == null) {
            return;
        }
        Stay known = stay;
        try {
            file.save((known == null ? "\n\n\n" : known.toText()) + record.toText() + "\n"
                    + (arrival.equals(Arrival.NONE) ? "" : arrival.toText() + "\n"));
        } catch (IOException e) {
            LOG.warn("cannot save where this member runs; after a restart, the others must dial it: {}", Reason.of(e));
        }
    }
}
