package io.chronik.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;

/**
 * Takes the place of Spring Kafka's {@code @EmbeddedKafka}, with the same attributes. Tests get an
 * {@code EmbeddedKafkaBroker} as before, and a {@link io.chronik.junit.Chronik} for faults and waits. The server lives
 * as long as the Spring context, or without one as long as the class, and is not reset between tests.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(EmbeddedChronikExtension.class)
public @interface EmbeddedChronik {
  @AliasFor("count")
  int value() default 1;

  /** The number of nodes. Their ids begin at 0. */
  @AliasFor("value")
  int count() default 1;

  /** One for each node; 0 is a free port. */
  int[] ports() default {0};

  /** Of {@link #topics}, and of topics that are created without a number. */
  int partitions() default 2;

  String[] topics() default {};

  /** Each is a line of a properties file. In a Spring context, these and the topics may have placeholders. */
  String[] brokerProperties() default {};

  /** A resource with more properties, such as {@code classpath:broker.properties}. */
  String brokerPropertiesLocation() default "";

  /** The system property that gets the addresses, besides {@code spring.embedded.kafka.brokers}. */
  String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

  /** How many seconds {@code addTopics} waits. */
  int adminTimeout() default 10;

  /** Has no effect. */
  boolean controlledShutdown() default false;

  /** Has no effect. Spring Kafka 3 has this attribute. */
  boolean kraft() default true;
}
