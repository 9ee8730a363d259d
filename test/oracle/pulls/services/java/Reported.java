import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** More releases of Stock that follow public bug reports: see ../README.md. */
final class Reported {
    private static final int MOST_STATEMENTS = 10_000;
    private static final String COLUMNS = "p.id, p.name, p.text, p.cents, p.maker, p.shelf, p.changed_at, ".repeat(16);

    /** This key lacks equals and hashCode, so no two keys are the same. */
    private static final class LabelKey {
        private final String path;

        LabelKey(String path) {
            this.path = path;
        }

        String render() {
            return ("<td>" + path + "</td>").repeat(8);
        }
    }

    private record Quote(String carrier, int cents) { }

    /** Asks for quotes in the background. Nothing takes the finished tasks, so the completion service keeps them. */
    private static final class Carriers {
        private static final CompletionService<List<Quote>> TASKS =
                new ExecutorCompletionService<>(Executors.newFixedThreadPool(2));

        static void ask(String path) {
            TASKS.submit(() -> IntStream.rangeClosed(1, 5)
                    .mapToObj(carrier -> new Quote("carrier " + carrier, 100 * carrier + path.length()))
                    .toList());
        }
    }

    private final Map<LabelKey, String> labels = new ConcurrentHashMap<>();
    private final Map<String, LongSummaryStatistics> statements = new LinkedHashMap<>();

    /** Does for one request what the release has added. */
    void apply(String release, String path) {
        switch (release) {
            case "shutdown-hook" -> planDelivery();
            case "cache-key" -> labels.computeIfAbsent(new LabelKey(path), LabelKey::render);
            case "statistics" -> count("select " + COLUMNS + "'" + UUID.randomUUID() + "' from products p");
            case "completion-queue" -> Carriers.ask(path);
            default -> { }
        }
    }

    /** Shuts its pool down after use, but never removes the hook that would have done so at the exit. */
    private static void planDelivery() {
        ExecutorService planners = Executors.newFixedThreadPool(2);
        Runtime.getRuntime().addShutdownHook(new Thread(planners::shutdownNow));
        planners.shutdown();
    }

    /** Adds a statement to the statistics, which forget the oldest one when they are full. */
    private synchronized void count(String statement) {
        statements.computeIfAbsent(statement, text -> new LongSummaryStatistics()).accept(statement.length());
        if (statements.size() > MOST_STATEMENTS) {
            statements.remove(statements.keySet().iterator().next());
        }
    }
}
