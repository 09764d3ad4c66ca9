package io.muster.keyspace.server.bootstrap;

import io.muster.member.cluster.PublishedCluster;
import java.util.Optional;

/// The key below a discovery token at which its cluster publishes its members. Muster's service checks each write.
/// An etcd, or etcd's service, stores it like any other key. Each call is one attempt with a time limit.
public interface PublicationSlot extends AutoCloseable {
    /// The content of the key.
    ///
    /// @param index the index of its last change; 0 when the key does not exist
    record Content(String text, long index) {
        static final Content NONE = new Content("", 0);

        public Optional<PublishedCluster> cluster() {
            return PublishedCluster.parse(text);
        }
    }

    /// A request that has failed.
    final class Failed extends Exception {
        private static final long serialVersionUID = 1L;

        private final Kind kind;

        public Failed(Kind kind, String reason) {
            super(reason, null, false, false);
            this.kind = kind;
        }

        public Kind kind() {
            return kind;
        }
    }

    enum Kind {
        /// The service did not respond, or is overloaded.
        UNAVAILABLE,
        /// Another write came first.
        OVERTAKEN,
        /// The key is not this cluster's to write.
        FORBIDDEN,
        /// The service has no such key.
        UNSUPPORTED
    }

    Content read() throws Failed, InterruptedException;

    /// Writes a text, unless the key has changed since it was read.
    void replace(Content before, String text) throws Failed, InterruptedException;

    @Override
    void close();
}
