import com.fasterxml.jackson.databind.ObjectMapper;
import io.apicurio.registry.utils.converter.avro.AvroData;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;

/** Writes Connect's records in Confluent's wire format. Apicurio's AvroData translates schemas and values. */
public class AvroConverter implements Converter {
  private final AvroData data = new AvroData(100);
  private final ObjectMapper json = new ObjectMapper();
  private final Map<String, Integer> ids = new HashMap<>();
  private String url;
  private String suffix;

  @Override
  public void configure(Map<String, ?> settings, boolean isKey) {
    url = (String) settings.get("schema.registry.url");
    suffix = isKey ? "-key" : "-value";
  }

  @Override
  public byte[] fromConnectData(String topic, Schema schema, Object value) {
    if (value == null) return null;
    try {
      var type = data.fromConnectSchema(schema);
      var bytes = new ByteArrayOutputStream();
      bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(idOf(topic + suffix, type.toString())).array());
      var encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
      new GenericDatumWriter<>(type).write(data.fromConnectData(schema, value), encoder);
      return bytes.toByteArray();
    } catch (Exception error) {
      throw new DataException(error);
    }
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte[] value) {
    throw new UnsupportedOperationException("only for source connectors");
  }

  private int idOf(String subject, String schema) throws Exception {
    if (!ids.containsKey(subject + schema)) {
      var request = HttpRequest.newBuilder(URI.create(url + "/subjects/" + subject + "/versions"))
          .header("content-type", "application/vnd.schemaregistry.v1+json")
          .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(Map.of("schema", schema))));
      var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) throw new DataException(response.body());
      ids.put(subject + schema, json.readTree(response.body()).get("id").asInt());
    }
    return ids.get(subject + schema);
  }
}
