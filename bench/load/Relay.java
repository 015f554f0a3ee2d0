import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Forwards connections from ports of 127.0.0.1 to the same ports of 127.0.0.2, with a delay in each direction. It stands in for
 * netem, which a kernel may lack. Its parameters are the delay in microseconds, and the ports. It ends with its standard input.
 */
public final class Relay {
  public static void main(String[] words) throws Exception {
    for (String port : Arrays.copyOfRange(words, 1, words.length)) {
      var server = new ServerSocket(Integer.parseInt(port), 50, InetAddress.getByName("127.0.0.1"));
      inThread(() -> accept(server, Long.parseLong(words[0])));
    }
    System.in.readAllBytes();
    System.exit(0);
  }

  private static Void accept(ServerSocket server, long delayMicros) throws IOException {
    for (;;) {
      Socket caller = server.accept();
      try {
        Socket node = new Socket("127.0.0.2", server.getLocalPort());
        inThread(() -> forward(caller, node, delayMicros));
        inThread(() -> forward(node, caller, delayMicros));
      } catch (IOException notListeningYet) {
        caller.close();
      }
    }
  }

  private static Void forward(Socket from, Socket to, long delayMicros) throws IOException {
    var line = Executors.newSingleThreadScheduledExecutor();
    try {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[1 << 16];
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        line.schedule(() -> { to.getOutputStream().write(bytes); return null; }, delayMicros, TimeUnit.MICROSECONDS);
      }
      return null;
    } finally {
      line.schedule(() -> { to.close(); return null; }, delayMicros, TimeUnit.MICROSECONDS);
      line.shutdown();
    }
  }

  private static void inThread(Callable<Void> work) {
    var thread = Executors.newSingleThreadExecutor();
    thread.submit(work);
    thread.shutdown();
  }
}
