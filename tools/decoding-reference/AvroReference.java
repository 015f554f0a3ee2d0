import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.math.BigDecimal;
import java.nio.*;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;
import org.apache.avro.*;
import org.apache.avro.data.TimeConversions.*;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

/** Reads a schema with its cases from each line, and writes what Avro's library makes of them. */
public class AvroReference {
  static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
      .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);
  static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  static final GenericData DATA = GenericData.get();
  static final Map<String, Conversion<?>> CONVERSIONS = new HashMap<>();

  public static void main(String[] args) throws IOException {
    for (Conversion<?> each : List.of(new Conversions.DecimalConversion(), new Conversions.BigDecimalConversion(),
        new Conversions.UUIDConversion(), new DateConversion(), new TimeMillisConversion(), new TimeMicrosConversion(),
        new TimestampMillisConversion(), new TimestampMicrosConversion(), new TimestampNanosConversion(),
        new LocalTimestampMillisConversion(), new LocalTimestampMicrosConversion(), new LocalTimestampNanosConversion()))
      CONVERSIONS.put(each.getLogicalTypeName(), each);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      JsonNode group = JSON.readTree(line);
      Schema schema = new Schema.Parser().parse(group.get("schema").asText());
      ArrayNode answers = NODES.arrayNode();
      for (JsonNode each : group.get("cases")) answer(schema, each, answers.addObject());
      output.println(JSON.writeValueAsString(answers));
    }
  }

  static void answer(Schema schema, JsonNode question, ObjectNode answer) {
    try {
      byte[] bytes = question.has("bytes") ? question.get("bytes").binaryValue() : encode(schema, question.get("json").asText());
      String shown = JSON.writeValueAsString(show(schema, decode(schema, bytes)));
      answer.put("bytes", bytes).put("shown", shown);
      if (question.has("ours"))
        answer.put("isOursEqual", Arrays.equals(write(schema, decode(schema, question.get("ours").binaryValue())), write(schema, decode(schema, bytes))));
    } catch (Exception | OutOfMemoryError | StackOverflowError error) {
      answer.put("refusal", error instanceof AvroTypeException ? error.getMessage() : error.getClass().getSimpleName());
      // Its JSON lacks some forms, such as NaN. Chronik's encoding of them must still be readable.
      if (question.has("ours")) answer(schema, NODES.objectNode().set("bytes", question.get("ours")), answer);
    }
  }

  static byte[] encode(Schema schema, String json) throws IOException {
    String text = JSON.writeValueAsString(toAvroJson(schema, JSON.readTree(json)));
    return write(schema, new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, text)));
  }

  static byte[] write(Schema schema, Object datum) throws IOException {
    var bytes = new ByteArrayOutputStream();
    new GenericDatumWriter<>(schema).write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  static Object decode(Schema schema, byte[] bytes) throws IOException {
    BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(bytes, null);
    Object datum = new GenericDatumReader<>(schema).read(null, decoder);
    if (!decoder.isEnd()) throw new IOException("bytes are left over");
    return datum;
  }

  static JsonNode avroJson(Schema schema, Object datum) throws IOException {
    var bytes = new ByteArrayOutputStream();
    Encoder encoder = EncoderFactory.get().jsonEncoder(schema, bytes);
    new GenericDatumWriter<>(schema).write(datum, encoder);
    encoder.flush();
    return JSON.readTree(bytes.toByteArray());
  }

  static Conversion<?> conversionOf(Schema schema) {
    return schema.getLogicalType() == null ? null : CONVERSIONS.get(schema.getLogicalType().getName());
  }

  /** Avro's JSON has no logical types, no defaults and no Base64. Everything else is left for the library to judge. */
  static JsonNode toAvroJson(Schema schema, JsonNode value) throws IOException {
    Conversion<?> conversion = conversionOf(schema);
    boolean isCount = value.isIntegralNumber() && (schema.getType() == Schema.Type.INT || schema.getType() == Schema.Type.LONG);
    if (conversion != null && !isCount)
      return avroJson(schema, Conversions.convertToRawType(parse(conversion.getConvertedType(), value.asText()), schema, schema.getLogicalType(), conversion));
    switch (schema.getType()) {
      case BYTES, FIXED:
        byte[] bytes = Base64.getDecoder().decode(value.textValue().replace('-', '+').replace('_', '/'));
        return NODES.textNode(new String(bytes, StandardCharsets.ISO_8859_1));
      case ARRAY:
        if (value instanceof ArrayNode items)
          for (int at = 0; at < items.size(); at++) items.set(at, toAvroJson(schema.getElementType(), items.get(at)));
        return value;
      case MAP, UNION, RECORD:
        if (!(value instanceof ObjectNode object)) return value;
        for (var entry : object.properties()) entry.setValue(toAvroJson(partOf(schema, entry.getKey()), entry.getValue()));
        if (schema.getType() == Schema.Type.RECORD)
          for (Schema.Field field : schema.getFields())
            if (!object.has(field.name())) object.set(field.name(), avroJson(field.schema(), DATA.getDefaultValue(field)));
        return value;
      default:
        return value;
    }
  }

  static Schema partOf(Schema schema, String name) {
    if (schema.getType() == Schema.Type.MAP) return schema.getValueType();
    return schema.getType() == Schema.Type.UNION ? schema.getTypes().get(schema.getIndexNamed(name)) : schema.getField(name).schema();
  }

  static Object parse(Class<?> type, String text) {
    if (type == BigDecimal.class) return new BigDecimal(text);
    if (type == UUID.class) return UUID.fromString(text);
    if (type == LocalDate.class) return LocalDate.parse(text);
    if (type == LocalTime.class) return LocalTime.parse(text);
    return type == Instant.class ? OffsetDateTime.parse(text).toInstant() : LocalDateTime.parse(text);
  }

  static JsonNode show(Schema schema, Object datum) {
    Conversion<?> conversion = conversionOf(schema);
    if (conversion != null) {
      Object value = Conversions.convertToLogicalType(datum, schema, schema.getLogicalType(), conversion);
      if (value instanceof BigDecimal number) return new DecimalNode(number);
      if (value instanceof LocalTime time) return NODES.textNode(DateTimeFormatter.ISO_LOCAL_TIME.format(time));
      return NODES.textNode(value instanceof LocalDateTime time ? DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time) : value.toString());
    }
    ObjectNode object = NODES.objectNode();
    switch (schema.getType()) {
      case UNION:
        return show(schema.getTypes().get(DATA.resolveUnion(schema, datum)), datum);
      case RECORD:
        for (Schema.Field field : schema.getFields()) object.set(field.name(), show(field.schema(), ((GenericRecord) datum).get(field.pos())));
        return object;
      case MAP:
        ((Map<?, ?>) datum).forEach((key, item) -> object.set(key.toString(), show(schema.getValueType(), item)));
        return object;
      case ARRAY:
        ArrayNode items = NODES.arrayNode();
        for (Object item : (Collection<?>) datum) items.add(show(schema.getElementType(), item));
        return items;
      case BYTES:
        byte[] bytes = new byte[((ByteBuffer) datum).remaining()];
        ((ByteBuffer) datum).duplicate().get(bytes);
        return NODES.binaryNode(bytes);
      case FIXED:
        return NODES.binaryNode(((GenericFixed) datum).bytes());
      case STRING, ENUM:
        return NODES.textNode(datum.toString());
      case FLOAT, DOUBLE:
        return NODES.numberNode(((Number) datum).doubleValue());
      default:
        return NODES.pojoNode(datum);
    }
  }
}
