package io.chronik.spring;

import io.chronik.junit.Chronik;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Adds the broker of {@link EmbeddedChronik} to a Spring context. Spring loads this for every test, so only the
 * customizer may need spring-kafka-test.
 */
final class EmbeddedChronikCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
    EmbeddedChronik annotation = TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedChronik.class);
    return annotation == null ? null : new Customizer(annotation);
  }

  /** Classes with equal customizers share a context. */
  private record Customizer(EmbeddedChronik annotation) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      var broker = AnnotatedBroker.start(annotation, context.getEnvironment()::resolvePlaceholders);
      var beans = (GenericApplicationContext) context;
      beans.registerBean(EmbeddedKafkaBroker.BEAN_NAME, EmbeddedChronikBroker.class, () -> broker);
      beans.registerBean(Chronik.class.getName(), Chronik.class, broker::chronik);
    }
  }
}
