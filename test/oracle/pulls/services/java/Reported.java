import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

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

    private final Map<LabelKey, String> labels = new ConcurrentHashMap<>();
    private final Map<String, LongSummaryStatistics> statements = new LinkedHashMap<>();

    /** Does for one request what the release has added. */
    void apply(String release, String path) {
        switch (release) {
            case "shutdown-hook" -> planDelivery();
            case "cache-key" -> labels.computeIfAbsent(new LabelKey(path), LabelKey::render);
            case "statistics" -> count("select " + COLUMNS + "'" + UUID.randomUUID() + "' from products p");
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
