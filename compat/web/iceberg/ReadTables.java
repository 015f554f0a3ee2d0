import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.ExpressionParser;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.iceberg.util.DateTimeUtil;

/**
 * Reads tables with Iceberg's Java library. Arguments: a JSON file with the catalog's properties and the filters of each table, and the
 * file for the result. Values are written as `canonical` in tables.py writes them.
 */
public class ReadTables {
  public static void main(String[] arguments) throws Exception {
    var json = new ObjectMapper();
    JsonNode task = json.readTree(new File(arguments[0]));
    var properties = new HashMap<String, String>();
    task.get("catalog").properties().forEach(each -> properties.put(each.getKey(), each.getValue().asText()));
    var results = new HashMap<String, Object>();
    try (var catalog = new RESTCatalog()) {
      catalog.setConf(new Configuration());
      catalog.initialize("chronik", properties);
      for (TableIdentifier name : catalog.listTables(Namespace.of("chronik"))) {
        Table table = catalog.loadTable(name);
        var rows = new ArrayList<Object>();
        try (var records = IcebergGenerics.read(table).build()) {
          for (Record record : records) rows.add(canonical(record));
        }
        var filtered = new ArrayList<Object>();
        for (JsonNode filter : task.get("filters").get(name.name()))
          filtered.add(matches(table, ExpressionParser.fromJson(filter.toString(), table.schema())));
        results.put(name.name(), Map.of("rows", rows, "filtered", filtered));
      }
    }
    json.writeValue(new File(arguments[1]), results);
  }

  /** The positions of the matching rows, and the number of files that had to be read for them. */
  static Object matches(Table table, Expression filter) throws Exception {
    var positions = new ArrayList<Object>();
    try (var records = IcebergGenerics.read(table).where(filter).build()) {
      for (Record record : records) positions.add(List.of(record.getField("_kafka_partition"), record.getField("_offset")));
    }
    int files = 0;
    try (var tasks = table.newScan().filter(filter).planFiles()) {
      for (var ignored : tasks) files++;
    }
    return Map.of("positions", positions, "files", files);
  }

  static Object canonical(Object value) {
    if (value == null || value instanceof Boolean || value instanceof String) return value;
    if (value instanceof Double number) return Double.isFinite(number) ? canonical(new BigDecimal(number)) : "number " + number;
    if (value instanceof BigDecimal number) return "number " + number.stripTrailingZeros().toPlainString();
    if (value instanceof Number number) return "number " + number;
    if (value instanceof ByteBuffer bytes) return "bytes " + HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes));
    if (value instanceof OffsetDateTime time) return "instant " + DateTimeUtil.microsFromTimestamptz(time);
    if (value instanceof LocalDateTime time) return "local " + DateTimeUtil.microsFromTimestamptz(time.atOffset(ZoneOffset.UTC));
    if (value instanceof LocalDate date) return "date " + date;
    if (value instanceof List<?> list) return list.stream().map(ReadTables::canonical).toList();
    var fields = new HashMap<Object, Object>();
    if (value instanceof Record record) for (var field : record.struct().fields()) fields.put(field.name(), canonical(record.getField(field.name())));
    else ((Map<?, ?>) value).forEach((key, each) -> fields.put(key, canonical(each)));
    fields.values().removeIf(each -> each == null);
    return fields;
  }
}
