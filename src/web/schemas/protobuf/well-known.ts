/**
 * Types of files that every Protobuf compiler and Confluent's serializers bring along: those files are imported without a reference.
 * After each package: file, messages, and enums after a slash.
 */
const FILES = `
google.protobuf any.proto Any
google.protobuf api.proto Api Method Mixin
google.protobuf descriptor.proto FileDescriptorSet FileDescriptorProto DescriptorProto FieldDescriptorProto FileOptions MessageOptions FieldOptions OneofOptions EnumOptions EnumValueOptions ServiceOptions MethodOptions ExtensionRangeOptions UninterpretedOption SourceCodeInfo GeneratedCodeInfo FeatureSet
google.protobuf duration.proto Duration
google.protobuf empty.proto Empty
google.protobuf field_mask.proto FieldMask
google.protobuf source_context.proto SourceContext
google.protobuf struct.proto Struct Value ListValue / NullValue
google.protobuf timestamp.proto Timestamp
google.protobuf type.proto Type Field Enum EnumValue Option / Syntax
google.protobuf wrappers.proto DoubleValue FloatValue Int64Value UInt64Value Int32Value UInt32Value BoolValue StringValue BytesValue
google.type calendar_period.proto / CalendarPeriod
google.type color.proto Color
google.type date.proto Date
google.type datetime.proto DateTime TimeZone
google.type dayofweek.proto / DayOfWeek
google.type decimal.proto Decimal
google.type expr.proto Expr
google.type fraction.proto Fraction
google.type interval.proto Interval
google.type latlng.proto LatLng
google.type localized_text.proto LocalizedText
google.type money.proto Money
google.type month.proto / Month
google.type phone_number.proto PhoneNumber
google.type postal_address.proto PostalAddress
google.type quaternion.proto Quaternion
google.type timeofday.proto TimeOfDay
confluent meta.proto Meta Rule
confluent.type decimal.proto Decimal
confluent.type variant.proto Variant
`;

export interface WellKnownFile {
  readonly messages: readonly string[];
  readonly enums: readonly string[];
}

/** By path, such as google/protobuf/timestamp.proto. */
export const wellKnownFiles: ReadonlyMap<string, WellKnownFile> = new Map(
  FILES.trim()
    .split('\n')
    .map((line) => {
      const [scope = '', file, ...types] = line.split(' ');
      const full = (names: readonly string[]): string[] => names.filter(Boolean).map((name) => `${scope}.${name}`);
      const slash = types.indexOf('/');
      const messages = full(slash === -1 ? types : types.slice(0, slash));
      const enums = full(slash === -1 ? [] : types.slice(slash + 1));
      return [`${scope.replaceAll('.', '/')}/${file}`, { messages, enums }];
    }),
);
