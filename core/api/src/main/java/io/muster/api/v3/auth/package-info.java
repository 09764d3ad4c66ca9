/// The Auth service, tokens, and the identification of v3 clients under the auth of both APIs.
@NullMarked
package io.muster.api.v3.auth;

import org.jspecify.annotations.NullMarked;
