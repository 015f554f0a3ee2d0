package io.chronik.junit;

import java.util.Arrays;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** The Spring contexts of tests. Spring is optional, so only {@link #isUsedBy} may be called without it. */
final class SpringApplications {
  private static final String EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";

  private SpringApplications() {}

  static boolean isUsedBy(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
            .flatMap(each -> Arrays.stream(each.value()))
            .anyMatch(extension -> extension.getName().equals(EXTENSION))
        || context.getParent().filter(SpringApplications::isUsedBy).isPresent();
  }

  /** Starts the application if necessary. */
  static Object of(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context);
  }

  static boolean isClosed(Object application) {
    return application instanceof ConfigurableApplicationContext context && !context.isActive();
  }
}
