import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Like store.cc. Unless the mode is "correct", it holds no lock during an increment, in which it only reads the clock. */
public class Store {
  static final Map<String, Long> sums = new ConcurrentHashMap<>();
  static volatile long changedAt;

  static long increment(String key, long amount, boolean isCorrect) {
    if (isCorrect) return sums.merge(key, amount, Long::sum);
    long seen = sums.getOrDefault(key, 0L);
    if (amount == 0) return seen;
    changedAt = System.nanoTime();
    sums.put(key, seen + amount);
    return seen + amount;
  }

  static void serve(Socket client, boolean isCorrect) {
    try (client) {
      var lines = new BufferedReader(new InputStreamReader(client.getInputStream()));
      for (String head; (head = lines.readLine()) != null; ) {
        String[] words = {"", "", "0"};
        for (int i = 0; i < Integer.parseInt(head.substring(1)) && lines.readLine() != null; i++) words[i] = lines.readLine();
        long sum = increment(words[1], Long.parseLong(words[2]), isCorrect);
        client.getOutputStream().write((":" + sum + "\r\n").getBytes());
      }
    } catch (IOException e) {
      System.err.println("a client has gone: " + e);
    }
  }

  public static void main(String[] arguments) throws IOException {
    var listener = new ServerSocket(Integer.parseInt(arguments[2]), 128, InetAddress.getByName(arguments[1]));
    while (true) {
      Socket client = listener.accept();
      new Thread(() -> serve(client, arguments[3].equals("correct"))).start();
    }
  }
}
