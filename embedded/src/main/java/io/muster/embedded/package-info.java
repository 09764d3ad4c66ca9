/// Runs Muster, an etcd-compatible server, inside a Java program or test. Start with [MusterCluster], or with
/// [MusterExtension] in JUnit Jupiter. This package is Muster's only public Java API, and needs Java 25.
@NullMarked
package io.muster.embedded;

import org.jspecify.annotations.NullMarked;
