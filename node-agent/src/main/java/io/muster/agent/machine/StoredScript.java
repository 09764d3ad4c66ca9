package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import java.util.UUID;

/// The path of a stored script and the unit that runs it. Both names are derived from the content.
public record StoredScript(String path, String unit) {
    public static StoredScript in(String workspace, Bytes script) {
        String id = UUID.nameUUIDFromBytes(script.toByteArray()).toString();
        return new StoredScript(workspace + "/scripts/" + id, "coreos-cloudinit-" + id + ".service");
    }
}
