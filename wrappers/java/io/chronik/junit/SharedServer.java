package io.chronik.junit;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A server that test classes share. Its resets keep the topics that their Spring applications have declared. */
final class SharedServer {
  final Chronik chronik;
  /** The topics that existed when each application had started. */
  private final Map<Object, List<Map<String, Object>>> topicsOfApplications = new IdentityHashMap<>();
  private final Set<Class<?>> preparedClasses = new HashSet<>();

  SharedServer(Chronik chronik) {
    this.chronik = chronik;
  }

  /** An application may be about to start, and the topics of an earlier test must not count as its own. */
  synchronized void beforeApplication(ExtensionContext context) {
    if (!SpringApplications.isUsedBy(context)) return;
    boolean isNewClass = preparedClasses.add(context.getRequiredTestClass());
    if (forgetClosedApplications() || isNewClass) reset(List.of());
  }

  synchronized void beforeTest(ExtensionContext context) {
    forgetClosedApplications();
    if (!SpringApplications.isUsedBy(context)) {
      reset(List.of());
      return;
    }
    reset(topicsOfApplications.computeIfAbsent(SpringApplications.of(context), application -> chronik.topics()));
  }

  private boolean forgetClosedApplications() {
    return topicsOfApplications.keySet().removeIf(SpringApplications::isClosed);
  }

  /** The applications of other classes keep running too. Where they differ, {@code own} decides. */
  private void reset(List<Map<String, Object>> own) {
    Map<Object, Map<String, Object>> byName = new LinkedHashMap<>();
    for (var topics : topicsOfApplications.values()) for (var topic : topics) byName.put(topic.get("name"), topic);
    for (var topic : own) byName.put(topic.get("name"), topic);
    chronik.declaredTopics = List.copyOf(byName.values());
    chronik.reset();
  }
}
