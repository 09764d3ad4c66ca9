package io.muster.api.console;

/// What became of a form.
sealed interface FormAnswer {
    /// It was carried out.
    ///
    /// @param next the page to go on with
    record Done(String next) implements FormAnswer {}

    /// It was not, or nobody knows.
    ///
    /// @param reason with what to do, for people
    record Refused(int status, String reason) implements FormAnswer {}
}
