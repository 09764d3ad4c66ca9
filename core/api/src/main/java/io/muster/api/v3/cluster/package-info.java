/// The Cluster service: the v3 API of the membership that `/v2/members` also changes.
@NullMarked
package io.muster.api.v3.cluster;

import org.jspecify.annotations.NullMarked;
