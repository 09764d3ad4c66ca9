/// A small HTTP/1.1 client that is quick to load, for the command lines.
@NullMarked
package io.muster.client.socket;

import org.jspecify.annotations.NullMarked;
