package io.chronik.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The server and its Node.js from the artifact chronik-runtime, which is unpacked once into a cache. */
final class BundledServer {
  private BundledServer() {}

  /** The command line of {@code chronik-server}. */
  static synchronized List<String> command() throws IOException {
    String platform = platform();
    requireGlibc(platform);
    String prefix = "chronik-runtime/" + platform + "/";
    URL id = BundledServer.class.getClassLoader().getResource(prefix + "id");
    if (id == null) {
      throw new ChronikException("the server for this platform is not on the class path: add the test dependency"
          + " chronik-runtime, from the group of chronik-junit, with the classifier " + platform, null);
    }
    Path folder;
    try (InputStream content = id.openStream()) {
      folder = cache().resolve(new String(content.readAllBytes(), UTF_8));
    }
    String node = platform.startsWith("win") ? "node.exe" : "node";
    if (!Files.exists(folder)) unpack(((JarURLConnection) id.openConnection()).getJarFile(), prefix, node, folder);
    String launcher = folder.resolve("bin/launch.mjs").toString();
    return List.of(folder.resolve(node).toString(), "--disable-warning=ExperimentalWarning", launcher, "main");
  }

  /** Without this check, the system would only report that the bundled Node.js does not exist. */
  private static void requireGlibc(String platform) {
    String loader = Map.of("linux-x64", "/lib64/ld-linux-x86-64.so.2", "linux-arm64", "/lib/ld-linux-aarch64.so.1").get(platform);
    if (loader == null || Files.exists(Path.of(loader))) return;
    throw new ChronikException("the bundled server needs glibc 2.28 or newer, and this system has no " + loader
        + ": run the tests in an image with glibc instead of Alpine", null);
  }

  private static Path cache() {
    String chosen = System.getProperty("chronik.cache");
    return chosen != null ? Path.of(chosen).toAbsolutePath() : Path.of(System.getProperty("user.home"), ".cache", "chronik");
  }

  private static String platform() {
    String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    String arch = System.getProperty("os.arch").replaceAll("amd64|x86_64", "x64").replace("aarch64", "arm64");
    return (system.startsWith("mac") ? "darwin" : system.startsWith("windows") ? "win32" : system) + "-" + arch;
  }

  /** The folder appears only when it is complete, because other JVMs may be unpacking it too. */
  private static void unpack(JarFile jar, String prefix, String node, Path folder) throws IOException {
    Path unfinished = Files.createTempDirectory(Files.createDirectories(folder.getParent()), "unpacking-");
    try {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.isDirectory() || !entry.getName().startsWith(prefix)) continue;
        Path file = unfinished.resolve(entry.getName().substring(prefix.length()));
        Files.createDirectories(file.getParent());
        try (InputStream content = jar.getInputStream(entry)) {
          Files.copy(content, file);
        }
      }
      unfinished.resolve(node).toFile().setExecutable(true);
      Files.move(unfinished, folder);
    } catch (IOException error) {
      try (Stream<Path> files = Files.walk(unfinished)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
      }
      if (!Files.exists(folder)) throw error;
    }
  }
}
