import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/** Keeps the offer of each customer for some time. */
final class Offers {
    private record Offer(long madeAt, String text) { }

    private final Duration lifetime;
    private final Map<UUID, Offer> entries = new LinkedHashMap<>();

    Offers(Duration lifetime) {
        this.lifetime = lifetime;
    }

    /** Adds the offer of a new customer, of about 1,400 bytes, and removes those that have expired. */
    synchronized void add() {
        long now = System.nanoTime();
        UUID customer = UUID.randomUUID();
        entries.put(customer, new Offer(now, customer.toString().repeat(36)));
        var oldestFirst = entries.values().iterator();
        while (now - oldestFirst.next().madeAt() > lifetime.toNanos()) {
            oldestFirst.remove();
        }
    }
}
