/// What a running cluster keeps at its discovery token, and the rules that the members and the service share.
///
/// [TokenService] is the only I/O. `PublicationRules` decide which writes Muster's service accepts, and
/// `TokenRebuild` makes a token full again on a keyspace without transactions.
@NullMarked
package io.muster.member.token;

import org.jspecify.annotations.NullMarked;
