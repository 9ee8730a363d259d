import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.concurrent.Executors;

/** Lists products, with Spring Boot's defaults of 200 threads and ten connections. Its connections use TLS. */
public class Cranes {
  private static final HikariDataSource pool = new HikariDataSource();

  public static void main(String[] arguments) throws IOException {
    pool.setJdbcUrl("jdbc:mariadb://mariadb/cranes?user=cranes&password=cranes&useSsl=true&trustServerCertificate=true");
    var server = HttpServer.create(new InetSocketAddress(8080), 1024);
    server.setExecutor(Executors.newFixedThreadPool(200));
    server.createContext("/products", Cranes::list);
    server.start();
  }

  private static void list(HttpExchange exchange) throws IOException {
    var page = new StringBuilder();
    int status = 200;
    try (var connection = pool.getConnection();
        var rows = connection.createStatement().executeQuery("SELECT name, text FROM product ORDER BY id LIMIT 50")) {
      while (rows.next()) {
        page.append(rows.getString(1)).append(": ").append(rows.getString(2)).append('\n');
      }
    } catch (SQLException e) {
      status = 503;
      page.append(e.getMessage());
    }
    byte[] body = page.toString().getBytes();
    exchange.sendResponseHeaders(status, body.length);
    try (var out = exchange.getResponseBody()) {
      out.write(body);
    }
  }
}
