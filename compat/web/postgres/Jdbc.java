import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.*;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.*;

/** Prints what JDBC returns. Arguments: the URL, and a file with a query on each line. */
public class Jdbc {
  public static void main(String[] arguments) throws Exception {
    List<String> queries = Files.readAllLines(Path.of(arguments[1]));
    // With -1, results are binary from the first execution on.
    for (String threshold : List.of("5", "-1")) {
      try (Connection connection = DriverManager.getConnection(arguments[0] + "&prepareThreshold=" + threshold)) {
        connection.setReadOnly(true);
        connection.setAutoCommit(false);
        for (String query : queries) {
          try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setFetchSize(700);
            show(statement.executeQuery());
          }
        }
        withParameters(connection);
        connection.commit();
        metadata(connection);
      }
    }
  }

  static void withParameters(Connection connection) throws SQLException {
    String query = "select id, total, placed from orders where id = any(?) and placed < ? and placed > ? and placed::date >= ?"
        + " and total > ? and status <> ? and is_gift = ? order by id limit ?";
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (long round = 0; round < 8; round++) {
        statement.setArray(1, connection.createArrayOf("int8", new Long[] {round, 30L, 33L}));
        statement.setObject(2, OffsetDateTime.parse("2026-02-01T00:00:00+01:00"));
        statement.setTimestamp(3, Timestamp.valueOf("2026-01-01 02:00:00"));
        statement.setObject(4, LocalDate.of(2026, 1, 1));
        statement.setBigDecimal(5, new BigDecimal("0.25"));
        statement.setString(6, "x");
        statement.setBoolean(7, true);
        statement.setInt(8, 2);
        show(statement.executeQuery());
      }
    }
  }

  static void metadata(Connection connection) throws SQLException {
    DatabaseMetaData data = connection.getMetaData();
    System.out.println(List.of(connection.isValid(60), connection.getSchema(), connection.getCatalog(), connection.getTransactionIsolation()));
    show(data.getSchemas(null, "public"));
    show(data.getTables(connection.getCatalog(), "public", "%", new String[] {"TABLE", "VIEW"}));
    show(data.getColumns(null, "public", "orders", "%"));
    show(data.getPrimaryKeys(null, "public", "orders"));
    show(data.getImportedKeys(null, "public", "orders"));
    show(data.getIndexInfo(null, "public", "orders", false, true));
    System.out.println(data.getTypeInfo().next() && data.getCatalogs().next() && !data.getSQLKeywords().isEmpty());
  }

  static void show(ResultSet rows) throws SQLException {
    ResultSetMetaData columns = rows.getMetaData();
    for (int at = 1; at <= columns.getColumnCount(); at++) System.out.println(columns.getColumnLabel(at) + " " + columns.getColumnTypeName(at));
    while (rows.next()) {
      Object[] values = new Object[columns.getColumnCount()];
      for (int at = 0; at < values.length; at++) {
        Object value = rows.getObject(at + 1);
        values[at] = value instanceof Array array ? array.getArray() : value;
      }
      System.out.println(Arrays.deepToString(values));
    }
  }
}
