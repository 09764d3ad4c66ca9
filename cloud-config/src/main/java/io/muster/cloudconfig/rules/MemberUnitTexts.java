package io.muster.cloudconfig.rules;

import io.muster.cloudconfig.document.ContentEncoding;
import io.muster.cloudconfig.document.Value;
import io.muster.cloudconfig.unit.UnitText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The texts outside its section with which a document configures the member: units, drop-ins and files.
///
/// @param own the member's units and drop-ins, and files whose path names etcd
/// @param others all other units and files, which may write the member's variables
/// @param paths of all files
record MemberUnitTexts(List<Value.Text> own, List<Value.Text> others, Set<String> paths) {
    private static final Pattern UNIT = Pattern.compile("etcd(2|-member)?\\.service");
    private static final Pattern FILE = Pattern.compile(".*/etcd(2|-member)?(\\.service(\\.d/.*)?|\\.env|/.*env.*)?");
    private static final Pattern VARIABLE = Pattern.compile("\\bETCD_([A-Z0-9_]++)=");
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--?([a-z][a-z0-9-]++)");

    static MemberUnitTexts of(Value.Section document) {
        List<Value.Text> own = new ArrayList<>();
        List<Value.Text> others = new ArrayList<>();
        Set<String> paths = new HashSet<>();
        for (Value.Section unit : units(document)) {
            Stream.concat(Stream.of(unit), unit.sections("drop_ins").stream())
                    .flatMap(part -> part.text("content").stream())
                    .forEach((isMember(unit) ? own : others)::add);
        }
        for (Value.Section file : document.sections("write_files")) {
            String path = file.text("path").map(Value.Text::value).orElse("");
            paths.add(path);
            if (FILE.matcher(path).matches()) {
                file.text("content").map(content -> decoded(file, content)).ifPresent(own::add);
            } else {
                file.text("content").ifPresent(others::add);
            }
        }
        return new MemberUnitTexts(own, others, paths);
    }

    static List<Value.Section> units(Value.Section document) {
        return document.section("coreos")
                .map(coreos -> coreos.sections("units"))
                .orElse(List.of());
    }

    static boolean isMember(Value.Section unit) {
        return unit.text("name")
                .filter(name -> UNIT.matcher(name.value()).matches())
                .isPresent();
    }

    static Value.Text decoded(Value.Section file, Value.Text content) {
        return file.text("encoding")
                .flatMap(encoding -> ContentEncoding.decode(content, encoding.value()))
                .map(bytes -> new Value.Text(content.at(), bytes.toString(), false, null))
                .orElse(content);
    }

    /// The options that these texts may set.
    Set<String> options() {
        return Stream.concat(
                        Stream.concat(own.stream(), others.stream()).flatMap(text -> variablesIn(text.value())),
                        own.stream().flatMap(text -> flagsIn(text.value())))
                .collect(Collectors.toSet());
    }

    static Stream<String> variablesIn(String text) {
        return VARIABLE.matcher(text).results().map(hit -> hit.group(1).toLowerCase(Locale.ROOT));
    }

    static Stream<String> flagsIn(String text) {
        return FLAG.matcher(text).results().map(hit -> hit.group(1).replace('-', '_'));
    }

    /// Whether the member reads variables from a file that these texts do not show.
    boolean readUnknownFile() {
        return own.stream()
                .flatMap(text -> UnitText.values(text.value(), "Service", "EnvironmentFile").stream())
                .map(path -> path.replaceFirst("^-", ""))
                .anyMatch(path -> !path.equals("/etc/environment")
                        && !(paths.contains(path) && FILE.matcher(path).matches()));
    }
}
