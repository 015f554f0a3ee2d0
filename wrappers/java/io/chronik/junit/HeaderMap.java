package io.chronik.junit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Headers that a map cannot hold exactly. A further component of the record would break patterns that take it apart. */
@SuppressWarnings("serial")
final class HeaderMap extends LinkedHashMap<String, String> {
  final transient List<Chronik.Header> exact;

  HeaderMap(Map<String, String> headers, List<Chronik.Header> exact) {
    super(headers == null ? Map.of() : headers);
    this.exact = exact;
  }
}
