package io.chronik.spring;

import io.chronik.junit.Chronik;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Runs the broker of {@link EmbeddedChronik} for a class without a Spring context. */
final class EmbeddedChronikExtension
    implements BeforeAllCallback, TestInstancePreConstructCallback, AfterAllCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(EmbeddedChronikExtension.class);

  /** Nested classes use the broker of {@code owner}. */
  private record Running(Class<?> owner, EmbeddedChronikBroker broker) {}

  @Override
  public void beforeAll(ExtensionContext context) throws ReflectiveOperationException {
    Class<?> test = context.getRequiredTestClass();
    EmbeddedChronik annotation = AnnotatedElementUtils.findMergedAnnotation(test, EmbeddedChronik.class);
    if (annotation == null || runningIn(context) != null || hasSpringContext(context)) return;
    var broker = AnnotatedBroker.start(annotation, UnaryOperator.identity());
    context.getStore(NAMESPACE).put(Running.class, new Running(test, broker));
    brokerOfCondition().set(broker);
  }

  /** One instance for all tests of a class is created before {@link #beforeAll}. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context)
      throws ReflectiveOperationException {
    beforeAll(context);
  }

  @Override
  public void afterAll(ExtensionContext context) throws ReflectiveOperationException {
    Running running = runningIn(context);
    if (running == null || running.owner() != context.getRequiredTestClass()) return;
    running.broker().destroy();
    brokerOfCondition().remove();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return runningIn(context) != null && (type == Chronik.class || EmbeddedKafkaBroker.class.isAssignableFrom(type));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    EmbeddedChronikBroker broker = runningIn(context).broker();
    return parameter.getParameter().getType() == Chronik.class ? broker.chronik() : broker;
  }

  private static Running runningIn(ExtensionContext context) {
    return context.getStore(NAMESPACE).get(Running.class, Running.class);
  }

  private static boolean hasSpringContext(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
            .flatMap(each -> Arrays.stream(each.value()))
            .anyMatch(SpringExtension.class::isAssignableFrom)
        || context.getParent().filter(EmbeddedChronikExtension::hasSpringContext).isPresent();
  }

  /** What {@code EmbeddedKafkaCondition.getBroker()} returns. Spring has no method that sets it. */
  @SuppressWarnings("unchecked")
  private static ThreadLocal<EmbeddedKafkaBroker> brokerOfCondition() throws ReflectiveOperationException {
    Field field = EmbeddedKafkaCondition.class.getDeclaredField("BROKERS");
    field.setAccessible(true);
    return (ThreadLocal<EmbeddedKafkaBroker>) field.get(null);
  }
}
