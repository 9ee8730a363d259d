import com.google.gson.Gson;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Wrapper;
import org.apache.catalina.startup.Tomcat;

/** A stock API on embedded Tomcat. RELEASE chooses what a pull request changed: see ../README.md. */
final class Shop extends HttpServlet {
    private static final long serialVersionUID = 1;
    private static final String RELEASE = System.getenv().getOrDefault("RELEASE", "none");
    private static final int PAGE_SIZE = 50;
    /** These stand for calls to the services that know what is in stock, and what it costs today. */
    private static final long WAREHOUSE_MILLIS = 20;
    private static final long PRICING_MILLIS = 22;
    private static final Gson GSON = new Gson();

    /** One product in ten has no maker. */
    private record Product(int id, String name, String description, int cents, String maker) {}

    private static final List<Product> PRODUCTS = IntStream.rangeClosed(1, 500)
            .mapToObj(id -> new Product(id, "Teapot " + id, ("Teapot " + id + " is glazed by hand. ").repeat(8),
                    900 + id * 37 % 4000, id % 10 == 0 ? null : "Pottery " + id % 7))
            .toList();

    /** Answers /products?page=N with a page of products, /products/ID with one, and the readiness probe. */
    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        if (request.getServletPath().equals("/healthz")) {
            return;
        }
        call(WAREHOUSE_MILLIS);
        if (RELEASE.equals("pricing")) {
            call(PRICING_MILLIS);
        }
        response.setContentType("application/json;charset=UTF-8");
        if (request.getPathInfo() == null) {
            String page = request.getParameter("page");
            int first = page == null ? 0 : PAGE_SIZE * Integer.parseInt(page);
            response.getWriter().write(GSON.toJson(PRODUCTS.subList(first, first + PAGE_SIZE)));
            return;
        }
        Product product = PRODUCTS.get(Integer.parseInt(request.getPathInfo().substring(1)) - 1);
        if (RELEASE.equals("maker")) {
            response.setHeader("X-Maker", product.maker().toLowerCase(Locale.ROOT));
        }
        response.getWriter().write(GSON.toJson(product));
    }

    /** Waits as long as a call to another service takes. */
    private static void call(long millis) throws ServletException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServletException(e);
        }
    }

    /** Renders all products by their price, as a price comparison site takes them. */
    private static void exportPrices() {
        List<Product> sorted = PRODUCTS.stream().sorted(Comparator.comparingInt(Product::cents)).toList();
        System.out.println("exported " + GSON.toJson(sorted).length() + " characters");
    }

    public static void main(String[] args) throws IOException, LifecycleException {
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(Files.createTempDirectory("tomcat").toString());
        tomcat.setPort(Integer.parseInt(System.getenv("PORT")));
        tomcat.getConnector().setProperty("address", System.getenv().getOrDefault("ADDRESS", "0.0.0.0"));
        Context context = tomcat.addContext("", null);
        Wrapper servlet = Tomcat.addServlet(context, "shop", new Shop());
        servlet.addMapping("/healthz");
        servlet.addMapping("/products/*");
        if (RELEASE.equals("export")) {
            Executors.newScheduledThreadPool(1).scheduleWithFixedDelay(Shop::exportPrices, 5, 5, TimeUnit.SECONDS);
        }
        tomcat.start();
        tomcat.getServer().await();
    }
}
