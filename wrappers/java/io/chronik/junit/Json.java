package io.chronik.junit;

import static java.util.stream.Collectors.joining;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes JSON, and reads the valid JSON of the server. A library could conflict with that of the application. */
final class Json {
  private final String text;
  private int position;

  private Json(String text) {
    this.text = text;
  }

  static Object parse(String text) {
    return new Json(text).value();
  }

  static String write(Object value) {
    if (value == null || value instanceof Boolean || value instanceof Number) return String.valueOf(value);
    if (value instanceof Collection<?> items) return items.stream().map(Json::write).collect(joining(",", "[", "]"));
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(field -> write(field.getKey().toString()) + ":" + write(field.getValue()))
          .collect(joining(",", "{", "}"));
    }
    if (!(value instanceof CharSequence string)) {
      throw new ChronikException(value.getClass().getName() + " is not JSON: use strings, numbers, maps and lists", null);
    }
    return string.chars()
        .mapToObj(unit -> unit < ' ' || unit > '~' || unit == '"' || unit == '\\' ? String.format("\\u%04x", unit) : Character.toString(unit))
        .collect(joining("", "\"", "\""));
  }

  private Object value() {
    if (take('"')) return string();
    if (take('[')) {
      List<Object> items = new ArrayList<>();
      for (; !take(']'); take(',')) items.add(value());
      return items;
    }
    if (take('{')) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (; !take('}'); take(',')) {
        String name = (String) value();
        take(':');
        fields.put(name, value());
      }
      return fields;
    }
    int start = position;
    while (position < text.length() && ",]} \t\r\n".indexOf(text.charAt(position)) < 0) position++;
    String word = text.substring(start, position);
    if (word.equals("null")) return null;
    if (word.equals("true") || word.equals("false")) return Boolean.valueOf(word);
    BigDecimal number = new BigDecimal(word);
    return number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  private String string() {
    StringBuilder result = new StringBuilder();
    for (char next = text.charAt(position++); next != '"'; next = text.charAt(position++)) {
      if (next != '\\') {
        result.append(next);
      } else if (text.charAt(position++) == 'u') {
        result.append((char) Integer.parseInt(text, position, position += 4, 16));
      } else {
        result.append("\b\f\n\r\t\"\\/".charAt("bfnrt\"\\/".indexOf(text.charAt(position - 1))));
      }
    }
    return result.toString();
  }

  /** Skips white space, and then the character if it is the next one. */
  private boolean take(char expected) {
    while (Character.isWhitespace(text.charAt(position))) position++;
    if (text.charAt(position) != expected) return false;
    position++;
    return true;
  }
}
