package io.chronik.junit;

import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/** The extension behind {@link ChronikTest}. */
final class ChronikExtension
    implements BeforeAllCallback, TestInstancePreConstructCallback, BeforeEachCallback, ParameterResolver {
  /** By their flags. They end with the JVM, because Spring keeps its contexts and their clients as long. */
  private static final Map<List<String>, SharedServer> SERVERS = new ConcurrentHashMap<>();

  @Override
  public void beforeAll(ExtensionContext context) {
    SharedServer shared = serverOf(context);
    if (annotationOf(context).reset()) shared.beforeApplication(context);
    Chronik server = shared.chronik;
    System.setProperty("chronik.bootstrap-servers", server.bootstrapServers());
    System.setProperty("chronik.url", server.url());
    System.setProperty("spring.kafka.bootstrap-servers", server.bootstrapServers());
  }

  /** With one instance for all tests of a class, Spring creates its context before {@link #beforeAll}. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
    beforeAll(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (annotationOf(context).reset()) serverOf(context).beforeTest(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Chronik.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return serverOf(context).chronik;
  }

  /** That of the class, or of a class around it. */
  private static ChronikTest annotationOf(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getTestClass(), ChronikTest.class)
        .orElseGet(() -> annotationOf(context.getParent().orElseThrow()));
  }

  private static SharedServer serverOf(ExtensionContext context) {
    ChronikTest test = annotationOf(context);
    List<String> flags = new ArrayList<>(List.of("--nodes=" + test.nodes(), "--topics=" + String.join(",", test.topics())));
    flags.add("--first-node-id=" + test.firstNodeId());
    if (test.port() != 0) flags.add("--port=" + test.port());
    if (test.kafkaLimits()) flags.add("--kafka-limits");
    for (String setting : test.settings()) flags.add("--set=" + setting);
    if (!test.seed().isEmpty()) {
      URL resource = context.getRequiredTestClass().getClassLoader().getResource(test.seed());
      boolean isResource = resource != null && resource.getProtocol().equals("file");
      flags.add("--seed=" + (isResource ? Path.of(URI.create(resource.toString())) : test.seed()));
    }
    return SERVERS.computeIfAbsent(flags, key -> new SharedServer(Chronik.start(key.toArray(String[]::new))));
  }
}
