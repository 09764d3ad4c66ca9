package io.muster.bench.advisories;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A public list with the API of api.osv.dev. A query names many packages, answers have the same order, and long
/// answers have pages.
final class AdvisoryList {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// The largest number of packages in one query.
    private static final int MOST = 1000;

    private final URI batch;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(PATIENCE).build();

    AdvisoryList(URI base) {
        batch = base.resolve("/v1/querybatch");
    }

    /// The advisories about these package URLs.
    ///
    /// @throws IOException when the list is not available, or its answer is malformed
    List<Advisory> against(List<String> libraries) throws IOException, InterruptedException {
        List<Advisory> known = new ArrayList<>();
        for (int from = 0; from < libraries.size(); from += MOST) {
            List<Question> open = libraries.subList(from, Math.min(from + MOST, libraries.size())).stream()
                    .map(library -> new Question(library, ""))
                    .toList();
            while (!open.isEmpty()) {
                open = ask(open, known);
            }
        }
        return known;
    }

    /// Adds the advisories to a list, and returns queries for further pages.
    private List<Question> ask(List<Question> questions, List<Advisory> known)
            throws IOException, InterruptedException {
        JsonNode answers = post(questions).path("results");
        if (answers.size() != questions.size()) {
            throw new IOException(batch + " gave " + answers.size() + " answers to " + questions.size() + " questions");
        }
        List<Question> more = new ArrayList<>();
        for (int i = 0; i < questions.size(); i++) {
            String library = questions.get(i).library();
            for (JsonNode one : answers.get(i).path("vulns")) {
                known.add(new Advisory(library, one.path("id").asText()));
            }
            String next = answers.get(i).path("next_page_token").asText();
            if (!next.isEmpty()) {
                more.add(new Question(library, next));
            }
        }
        return more;
    }

    private JsonNode post(List<Question> questions) throws IOException, InterruptedException {
        ObjectNode body = JSON.createObjectNode();
        ArrayNode queries = body.putArray("queries");
        for (Question question : questions) {
            ObjectNode query = queries.addObject();
            query.putObject("package").put("purl", question.library());
            if (!question.page().isEmpty()) {
                query.put("page_token", question.page());
            }
        }
        HttpRequest request = HttpRequest.newBuilder(batch)
                .timeout(PATIENCE)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(batch + " answered " + response.statusCode() + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }

    /// @param page the token of the next page; empty for the first
    private record Question(String library, String page) {}
}
