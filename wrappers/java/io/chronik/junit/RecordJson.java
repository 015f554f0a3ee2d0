package io.chronik.junit;

import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Gives the byte arrays in a record the form that the server takes. */
final class RecordJson {
  private RecordJson() {}

  static Map<Object, Object> of(Map<String, ?> record) {
    Map<Object, Object> fields = withBase64(withBase64(record, "key"), "value");
    fields.computeIfPresent("headers", (name, headers) -> listOf(headers));
    fields.computeIfPresent("headerList", (name, headers) -> listOf(headers));
    return fields;
  }

  private static Object listOf(Object headers) {
    if (headers instanceof Map<?, ?> map) return map.entrySet().stream().flatMap(RecordJson::repeated).toList();
    return headers instanceof Collection<?> items ? items.stream().map(RecordJson::header).toList() : headers;
  }

  /** A list of strings or byte arrays repeats the header. */
  private static Stream<Object> repeated(Map.Entry<?, ?> pair) {
    if (pair.getValue() instanceof Collection<?> values
        && values.stream().allMatch(each -> each == null || each instanceof CharSequence || each instanceof byte[])) {
      return values.stream().map(each -> header(pair.getKey(), each));
    }
    return Stream.of(header(pair));
  }

  private static Object header(Object header) {
    if (header instanceof Chronik.Header read) return header(read.name(), read.bytes());
    if (header instanceof Map.Entry<?, ?> pair) return header(pair.getKey(), pair.getValue());
    return header instanceof Map<?, ?> fields ? withBase64(fields, "value") : header;
  }

  private static Object header(Object name, Object value) {
    Map<Object, Object> fields = new LinkedHashMap<>();
    fields.put("name", String.valueOf(name));
    fields.put("value", value);
    return withBase64(fields, "value");
  }

  private static Map<Object, Object> withBase64(Map<?, ?> given, String name) {
    Map<Object, Object> fields = new LinkedHashMap<>(given);
    if (fields.get(name) instanceof byte[] bytes) {
      fields.remove(name);
      fields.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
    return fields;
  }
}
