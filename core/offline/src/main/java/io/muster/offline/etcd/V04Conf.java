package io.muster.offline.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The file `conf` of a machine of etcd 0.4. It is written when the machine adds or removes another one.
///
/// @param committed the Raft index up to which entries were committed then. So all changes of machines that this
///     machine has carried out are among those entries
/// @param others the names of the other machines
record V04Conf(long committed, List<String> others) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// @throws Damage when the file is not as it was written
    static V04Conf read(Path path) throws IOException {
        JsonNode conf;
        try {
            conf = JSON.readTree(Files.readAllBytes(path));
        } catch (JsonProcessingException e) {
            throw new Damage(path, e.getOriginalMessage());
        }
        if (!conf.path("commitIndex").isIntegralNumber()) {
            throw new Damage(path, "it has no commitIndex");
        }
        List<String> others = new ArrayList<>();
        conf.path("peers").forEach(peer -> others.add(peer.path("name").asText()));
        return new V04Conf(conf.path("commitIndex").asLong(), others);
    }

    /// Whether the cluster has no other machine. Then an entry is committed as soon as it is in the log.
    boolean isAlone() {
        return others.isEmpty();
    }
}
