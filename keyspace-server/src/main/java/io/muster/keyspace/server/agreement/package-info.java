/// The HTTP side of the initial members' agreement, whose protocol the package `start` describes.
@NullMarked
package io.muster.keyspace.server.agreement;

import org.jspecify.annotations.NullMarked;
