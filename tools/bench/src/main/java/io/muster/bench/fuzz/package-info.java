/// A differential fuzzer. It sends the same random requests to our server and to a real etcd, and compares every
/// field of their answers. It uses only their HTTP interface, and imports nothing of the servers.
///
/// Both servers start at the same index ([IndexAlignment]), so indices, names of in-order keys and causes of
/// errors match without translation. A run consists of short scripts, each in a directory of its own. The seed
/// and its number determine a script, so it can be repeated and shrunk alone.
@NullMarked
package io.muster.bench.fuzz;

import org.jspecify.annotations.NullMarked;
