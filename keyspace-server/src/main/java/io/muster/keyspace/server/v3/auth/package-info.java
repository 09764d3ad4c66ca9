/// The Auth service, tokens, and the identification of v3 clients under the auth of both APIs.
@NullMarked
package io.muster.keyspace.server.v3.auth;

import org.jspecify.annotations.NullMarked;
