package io.muster.etcdctl;

/// The colours of the output. They are off unless standard output is a terminal.
///
/// @param enabled whether to print colours
record Palette(boolean enabled) {
    /// The launcher checks standard output, since a check from Java would load a console.
    static Palette ofProcess() {
        return new Palette(Boolean.getBoolean("muster.terminal"));
    }

    String directory(String text) {
        return paint("1;34", text);
    }

    String good(String text) {
        return paint("32", text);
    }

    String bad(String text) {
        return paint("31", text);
    }

    String heading(String text) {
        return paint("36", text);
    }

    private String paint(String colour, String text) {
        return enabled ? "\u001b[" + colour + "m" + text + "\u001b[0m" : text;
    }
}
