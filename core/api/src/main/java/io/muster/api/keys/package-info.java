/// The `/v2/keys` protocol: requests, responses and watches. The discovery service uses it too.
@NullMarked
package io.muster.api.keys;

import org.jspecify.annotations.NullMarked;
