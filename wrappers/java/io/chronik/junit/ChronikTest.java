package io.chronik.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a server, as a parameter of type {@link Chronik}. Classes with the same values share one
 * server. Its addresses are in the system properties {@code chronik.bootstrap-servers}, {@code chronik.url} and
 * {@code spring.kafka.bootstrap-servers}. The topics that a Spring application creates at its start survive a reset.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(ChronikExtension.class)
public @interface ChronikTest {
  int nodes() default 1;

  /** Each is {@code name} or {@code name:partitions}. */
  String[] topics() default {};

  /** The path of a seed file, or its name among the test resources. */
  String seed() default "";

  /** Each is {@code name=value}. */
  String[] settings() default {};

  /** The port of the first node; the others take the next ones. 0: free ports. */
  int port() default 0;

  int firstNodeId() default 1;

  /** Whether the server refuses the short sessions and heartbeat intervals that Kafka refuses. */
  boolean kafkaLimits() default false;

  /** Whether the server returns to its seeded state before each test. Tests that run in parallel must turn this off. */
  boolean reset() default true;
}
