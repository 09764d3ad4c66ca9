package io.muster.fleetctl;

/// An option of the command line.
///
/// @param letter a shorter name; empty when there is none
/// @param initial the value when nobody sets one
/// @param isSwitch whether it goes without a value
record Flag(String name, String letter, String initial, boolean isSwitch, String about) {
    static Flag toggle(String name, String letter, String about) {
        return new Flag(name, letter, "false", true, about);
    }

    static Flag value(String name, String initial, String about) {
        return new Flag(name, "", initial, false, about);
    }

    /// Whether the value must be a number, as its default is.
    boolean isNumber() {
        return !initial.isEmpty() && initial.chars().allMatch(Character::isDigit);
    }

    boolean isCalled(String given) {
        return given.equals(name) || (!letter.isEmpty() && given.equals(letter));
    }

    /// Its line in the help.
    String help() {
        String names = (letter.isEmpty() ? "" : "-" + letter + ", ") + "--" + name;
        String shown = isSwitch || initial.isEmpty() ? "" : " (default " + initial + ")";
        return String.format("  %-30s %s%s%n", isSwitch ? names : names + "=VALUE", about, shown);
    }
}
