/// The v3 commands, with the arguments, output and exit codes of etcdctl 3.5.
///
/// [V3Program] finds a [V3Command] and runs it with an [Invocation], which has the [V3Client] and the [Printer].
/// Strings hold bytes that are not UTF-8 as `io.muster.common.bytes.Utf8` describes. The v2 command line provides the
/// process through [Host], and loads this package only for a line that is not its own.
@NullMarked
package io.muster.etcdctl.v3;

import org.jspecify.annotations.NullMarked;
