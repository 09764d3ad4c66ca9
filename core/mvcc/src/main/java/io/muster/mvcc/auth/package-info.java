/// v3 users, roles and permissions.
@NullMarked
package io.muster.mvcc.auth;

import org.jspecify.annotations.NullMarked;
