package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Debian's python-etcd, a v2 client, against a dual cluster, which reports etcd 3.
@Tag("programs")
class PythonEtcdIT {
    private static final String SCRIPT = """
            import etcd, etcd.auth, sys
            def connect(**login):
                return etcd.Client(host='127.0.0.1', port=int(sys.argv[1]), **login)
            client = connect()
            print(client.version, client.leader['name'])
            written = client.write('/app/a', 'x', ttl=100)
            print(client.test_and_set('/app/a', 'y', 'x').value)
            print(client.watch('/app', index=written.modifiedIndex, recursive=True).action)
            print(etcd.Lock(client, 'l').acquire(), etcd.Lock(client, 'l').acquire(blocking=False))
            root = etcd.auth.EtcdUser(client, 'root')
            root.password = 'secret'
            root.write()
            etcd.auth.Auth(client).active = True
            admin = connect(username='root', password='secret')
            etcd.auth.EtcdRole(admin, 'guest').delete()
            print(admin.read('/app/a').value)
            try:
                client.read('/app/a')
            except etcd.EtcdInsufficientPermissions:
                print('denied')
            """;

    @Test
    void usesKeysWatchesLocksAndUsers(@TempDir Path directory) {
        Tool.requirePython("etcd", "python3-etcd");
        List<String> etcd = List.of(Image.current().program("etcd").toString());
        try (StaticCluster cluster = StaticCluster.start(etcd, directory, 1)) {
            String port = "" + URI.create(cluster.clientUrl(0)).getPort();

            Command python = Command.run(directory, Tool.PYTHON, "-c", SCRIPT, port);

            assertEquals("3.5.30 member0\ny\nset\nTrue False\ny\ndenied\n", python.output(), python.errors());
        }
    }
}
