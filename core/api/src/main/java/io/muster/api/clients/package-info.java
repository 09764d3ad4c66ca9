/// Connects the client port to [io.muster.traffic]: who has sent a request, and what it asks for.
@NullMarked
package io.muster.api.clients;

import org.jspecify.annotations.NullMarked;
