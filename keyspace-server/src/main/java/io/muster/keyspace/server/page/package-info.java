/// What the pages of all programs share: the style, the script, the frame of a page, and live updates.
///
/// The pages work without JavaScript, and with it they show changes live. They load nothing from other hosts,
/// and escape every value that somebody else has written.
@NullMarked
package io.muster.keyspace.server.page;

import org.jspecify.annotations.NullMarked;
