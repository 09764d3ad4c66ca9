package io.muster.common.admission;

/// The request body that a route accepts.
///
/// @param maxBytes the size above which a request is rejected
public record Body(Format format, int maxBytes) {

    /// The size limit of routes that have no reason for another one.
    public static final int DEFAULT_BYTES = 1 << 20;

    /// No body. As in etcd, a client may send one; the route does not see it.
    public static final Body IGNORED = new Body(Format.IGNORED, DEFAULT_BYTES);

    /// JSON of the default size.
    public static final Body JSON = json(DEFAULT_BYTES);

    /// How the route interprets the body.
    public enum Format {
        IGNORED,
        /// Checked against [Nesting#JSON_LEVELS_MAX].
        JSON,
        /// A format without nesting: a form, text, or a message without recursive fields.
        FLAT
    }

    public Body {
        if (maxBytes <= 0) {
            throw new IllegalArgumentException("a body needs a size limit, not " + maxBytes);
        }
    }

    public static Body json(int maxBytes) {
        return new Body(Format.JSON, maxBytes);
    }

    public static Body flat(int maxBytes) {
        return new Body(Format.FLAT, maxBytes);
    }
}
