package io.chronik.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.springframework.core.io.DefaultResourceLoader;

/** Starts the broker that an annotation describes. */
final class AnnotatedBroker {
  private AnnotatedBroker() {}

  /** {@code resolve} replaces placeholders. */
  static EmbeddedChronikBroker start(EmbeddedChronik annotation, UnaryOperator<String> resolve) {
    String[] topics = Arrays.stream(annotation.topics()).map(resolve).toArray(String[]::new);
    var broker = new EmbeddedChronikBroker(annotation.count(), annotation.partitions(), topics);
    if (!Arrays.equals(annotation.ports(), new int[] {0})) broker.kafkaPorts(annotation.ports());
    if (!annotation.bootstrapServersProperty().isBlank()) broker.brokerListProperty(annotation.bootstrapServersProperty());
    broker.adminTimeout(annotation.adminTimeout());
    propertiesOf(annotation, resolve).forEach((name, value) -> broker.brokerProperty((String) name, value));
    broker.afterPropertiesSet();
    return broker;
  }

  /** Those in the annotation override those in the file. */
  private static Properties propertiesOf(EmbeddedChronik annotation, UnaryOperator<String> resolve) {
    var properties = new Properties();
    String location = resolve.apply(annotation.brokerPropertiesLocation());
    try {
      if (!location.isBlank()) {
        try (InputStream file = new DefaultResourceLoader().getResource(location).getInputStream()) {
          properties.load(file);
        }
        properties.replaceAll((name, value) -> resolve.apply((String) value));
      }
      for (String line : annotation.brokerProperties()) properties.load(new StringReader(resolve.apply(line)));
    } catch (IOException error) {
      throw new IllegalStateException("cannot read the broker properties in " + location, error);
    }
    return properties;
  }
}
