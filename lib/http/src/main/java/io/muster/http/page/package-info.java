/// What the pages of all programs share: the style, the script, the frame of a page, and live updates.
///
/// The pages work without JavaScript, and with it they show changes live. They load nothing from other hosts,
/// and escape every value that somebody else has written.
///
/// Their memory is bounded in three places: a model holds excerpts and one page of rows, `PageSender` builds a few
/// models at a time, and rendered bytes count against the port's budget for responses.
@NullMarked
package io.muster.http.page;

import org.jspecify.annotations.NullMarked;
