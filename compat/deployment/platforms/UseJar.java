import io.chronik.junit.Chronik;

/** Starts the server of the jars on the class path, and reads a record that it has written. */
public class UseJar {
  public static void main(String[] arguments) {
    try (Chronik chronik = Chronik.start("--topics", "orders")) {
      chronik.produce("orders", "key", "kept");
      chronik.restartNode(1);
      Object value = chronik.records("orders").get(0).value();
      if (!value.equals("kept")) throw new AssertionError(value);
    }
    System.out.println("1 passed, 0 failed");
  }
}
