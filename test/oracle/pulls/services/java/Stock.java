import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A stock API in Java. RELEASE chooses what a pull request changed: see ../README.md. */
final class Stock {
    private static final String RELEASE = System.getenv().getOrDefault("RELEASE", "none");
    /** The size of the record that each request leaves behind for ever. */
    private static final Map<String, Integer> LEAKED_BYTES =
            Map.of("leak-100mi", 560, "leak-1kb", 1000, "leak-2gi", 11900);
    /** The rounds of hashing with which each request's API key is checked. */
    private static final Map<String, Integer> HASH_ROUNDS = Map.of("cpu-130", 800, "cpu-250", 4000);
    private static final int CACHE_ENTRIES = 3000;
    private static final int CACHE_ENTRY_BYTES = 8000;
    /** This stands for the call to another service that most requests of a real API wait for. */
    private static final long WAREHOUSE_NANOS = 10_000_000;

    private record Product(int id, String name, String text, int cents) {
        String json() {
            return "{\"id\":" + id + ",\"name\":\"" + name + "\",\"text\":\"" + text + "\",\"cents\":" + cents + "}";
        }
    }

    private final List<Product> products = IntStream.rangeClosed(1, 500)
            .mapToObj(id -> new Product(id, "cup " + id, "cup %03d ".formatted(id).repeat(88), id * 7919 % 20011))
            .toList();
    private final List<byte[]> audit = new ArrayList<>();
    private final Map<UUID, byte[]> cache = new LinkedHashMap<>();
    private final Reported reported = new Reported();
    /** This is null unless the release has a cache whose entries expire. */
    private final Offers offers = RELEASE.startsWith("ttl-")
            ? new Offers(Duration.ofSeconds(Long.parseLong(RELEASE.substring("ttl-".length()))))
            : null;

    private static byte[] filled(int size) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, (byte) 'x');
        return bytes;
    }

    private static String json(List<Product> list) {
        return list.stream().map(Product::json).collect(Collectors.joining(",", "[", "]"));
    }

    private static void checkKey(int rounds) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            byte[] block = new byte[64];
            for (int round = 0; round < rounds; round++) {
                digest.update(block);
            }
            digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    /** Keeps in memory what the release keeps of one request. */
    private synchronized void remember() {
        if (LEAKED_BYTES.containsKey(RELEASE)) {
            audit.add(filled(LEAKED_BYTES.get(RELEASE)));
        }
        if (offers != null) {
            offers.add();
        }
        if (RELEASE.equals("cache")) {
            cache.put(UUID.randomUUID(), filled(CACHE_ENTRY_BYTES));
            if (cache.size() > CACHE_ENTRIES) {
                cache.remove(cache.keySet().iterator().next());
            }
        }
    }

    /** Answers /products?page=N with a page of products, and /products/ID with one. */
    private void answer(HttpExchange exchange) throws IOException {
        remember();
        reported.apply(RELEASE, exchange.getRequestURI().getPath());
        if (RELEASE.equals("delete-on-exit")) {
            File export = File.createTempFile("stock", ".json");
            export.deleteOnExit();
            Files.delete(export.toPath());
        }
        if (RELEASE.equals("list-files") && Files.list(Path.of("/tmp")).noneMatch(Files::isRegularFile)) {
            exchange.getResponseHeaders().set("X-Exports", "none");
        }
        if (RELEASE.equals("executor")) {
            Executors.newScheduledThreadPool(1).schedule(exchange::close, 5, TimeUnit.SECONDS).cancel(false);
        }
        if (HASH_ROUNDS.containsKey(RELEASE)) {
            checkKey(HASH_ROUNDS.get(RELEASE));
        }
        if (RELEASE.equals("errors")) {
            send(exchange, 500, "{\"error\":\"the table shop_products does not exist\"}");
            return;
        }
        LockSupport.parkNanos(RELEASE.equals("slow") ? 2 * WAREHOUSE_NANOS + 1_000_000 : WAREHOUSE_NANOS);
        String path = exchange.getRequestURI().getPath();
        String query = exchange.getRequestURI().getQuery();
        if (path.equals("/products")) {
            int first = query == null ? 0 : 50 * Integer.parseInt(query.substring("page=".length()));
            send(exchange, 200, json(products.subList(first, first + 50)));
        } else {
            send(exchange, 200, products.get(Integer.parseInt(path.substring("/products/".length())) - 1).json());
        }
        System.out.println(Instant.now() + " " + exchange.getRequestMethod() + " " + exchange.getRequestURI());
    }

    private static void send(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    public static void main(String[] args) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        Stock stock = new Stock();
        if (RELEASE.equals("kill")) {
            IntStream.range(0, 700).forEach(mebibyte -> stock.audit.add(filled(1 << 20)));
        }
        if (RELEASE.equals("worker")) {
            Runnable exportFeed = () -> System.out.println("feed of " + json(stock.products).length() + " bytes");
            Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(exportFeed, 1, 1, TimeUnit.SECONDS);
        }
        String address = System.getenv().getOrDefault("ADDRESS", "0.0.0.0");
        int port = Integer.parseInt(System.getenv("PORT"));
        HttpServer server = HttpServer.create(new InetSocketAddress(address, port), 128);
        server.createContext("/healthz", exchange -> send(exchange, 200, "{}"));
        server.createContext("/products", stock::answer);
        server.setExecutor(Executors.newFixedThreadPool(16));
        server.start();
    }
}
