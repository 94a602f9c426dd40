// SPDX-License-Identifier: GPL-3.0-or-later
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Notes in a schema of their own. Spring Boot takes the same URL as SPRING_DATASOURCE_URL. */
public class Notes {
    static final String URL = System.getenv("JDBC_URL");
    static final String SELECT = "SELECT json_build_object('version', ?::text, 'notes', array(SELECT text FROM notes))";
    static Connection connection;

    public static void main(String[] arguments) throws IOException, SQLException {
        if (arguments.length > 0) {
            try (var database = DriverManager.getConnection(URL)) {
                database.createStatement().execute("CREATE SCHEMA IF NOT EXISTS books; CREATE TABLE IF NOT EXISTS books.notes (text text)");
            }
            return;
        }
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/notes", Notes::answer);
        server.start();
    }

    /** The server has one thread, so one connection is its pool. Opening one costs more than a request. */
    static Connection database() throws SQLException {
        if (connection == null || !connection.isValid(10)) {
            connection = DriverManager.getConnection(URL);
        }
        return connection;
    }

    static void answer(HttpExchange exchange) throws IOException {
        try (exchange; var select = database().prepareStatement(SELECT)) {
            if (exchange.getRequestMethod().equals("POST")) {
                try (var insert = connection.prepareStatement("INSERT INTO notes VALUES (?)")) {
                    insert.setString(1, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                    insert.execute();
                }
            }
            select.setString(1, System.getenv("VERSION"));
            var rows = select.executeQuery();
            rows.next();
            var body = rows.getString(1).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        } catch (SQLException error) {
            error.printStackTrace();
        }
    }
}
