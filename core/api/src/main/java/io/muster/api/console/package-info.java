/// The pages that a member shows to browsers at its client URL: the members, and the keys. Programs get the
/// original's answers.
///
/// A page may do what its visitor may do, and changes only what the visitor has seen. The v3 pages reach the data only
/// through `V3Visit`, as a client of the v3 API, and are loaded at their first use.
@NullMarked
package io.muster.api.console;

import org.jspecify.annotations.NullMarked;
