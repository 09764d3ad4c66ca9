/// Access control: users, roles, patterns of keys, and the rules for changing them.
///
/// This is an immutable part of the state machine's state. Only [AccessChange]s from the log change it, so
/// that every member decides alike. Passwords arrive as hashes; other packages check them and handle HTTP.
@NullMarked
package io.muster.keyspace.access;

import org.jspecify.annotations.NullMarked;
