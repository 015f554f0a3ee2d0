import type { Dice } from './dice.ts';

type Make = (depth: number) => unknown;

/** File, name and a maker of values for each type that needs no reference. `own` makes an Any with a message of the schema. */
export function googleTypes(dice: Dice, own: Make): (readonly [string, string, Make])[] {
  const timestamp = (): string =>
    dice.moment(9, ['0002', '1969', '2026', '9998']) + dice.pick(['Z', 'Z', '+05:30', '-08:00']);
  const duration = (): string => dice.pick(['0s', '1.5s', '-0.000000001s', '-3.250s', '315576000000s', '60s']);
  const struct = () => ({ a: dice.json(), b: dice.json(1) });
  const [text, int, long] = [() => dice.text(), () => dice.integer(32), () => dice.integer(64)];
  const double = () => dice.double(32);
  const any: Make = (depth) => {
    const packed = (name: string, value: unknown) => ({
      '@type': `type.googleapis.com/google.protobuf.${name}`,
      value,
    });
    if (dice.chance(0.4)) return own(depth);
    return dice.pick([
      {},
      packed('Timestamp', timestamp()),
      packed('Struct', struct()),
      packed('Int64Value', long()),
      packed('Value', dice.json()),
      packed('Any', packed('Duration', duration())),
    ]);
  };
  /** Some of the fields, each with the maker after its name. */
  const some =
    (fields: Readonly<Record<string, Make>>): Make =>
    (depth) =>
      Object.fromEntries(
        Object.entries(fields).flatMap(([name, make]) => (dice.chance(0.6) ? [[name, make(depth)]] : [])),
      );
  const all = (names: string, make: Make) => Object.fromEntries(names.split(' ').map((name) => [name, make]));
  const list =
    (make: Make): Make =>
    (depth) =>
      dice.list(0, 1, () => make(depth));
  const below = (count: number) => () => dice.below(count);
  const options = list(some({ name: text, value: () => ({}) }));
  const shared = { name: text, options, syntax: below(3), edition: text };
  const source_context = some({ file_name: text });
  const method = some({
    ...shared,
    ...all('request_type_url response_type_url', text),
    ...all('request_streaming response_streaming', () => true),
  });
  const field = some({
    ...all('name type_url json_name default_value', text),
    ...all('number oneof_index', int),
    kind: below(19),
    cardinality: below(4),
    packed: () => true,
    options,
  });
  const protobuf: readonly (readonly [string, string, Make])[] = [
    ['any', 'Any', any],
    ['any', 'Any', any],
    ['any', 'Any', any],
    ['timestamp', 'Timestamp', timestamp],
    ['timestamp', 'Timestamp', timestamp],
    ['duration', 'Duration', duration],
    ['empty', 'Empty', () => ({})],
    ['field_mask', 'FieldMask', () => dice.pick(['', 'a', 'user.displayName,photo'])],
    ['struct', 'Struct', struct],
    ['struct', 'Value', () => dice.json()],
    ['struct', 'ListValue', () => [dice.json()]],
    ['struct', 'NullValue', () => 'NULL_VALUE'],
    ['wrappers', 'DoubleValue', double],
    ['wrappers', 'FloatValue', double],
    ['wrappers', 'Int64Value', long],
    ['wrappers', 'UInt64Value', () => dice.integer(64, true)],
    ['wrappers', 'Int32Value', int],
    ['wrappers', 'UInt32Value', () => dice.integer(32, true)],
    ['wrappers', 'BoolValue', () => dice.chance(0.5)],
    ['wrappers', 'StringValue', text],
    ['wrappers', 'BytesValue', () => dice.bytes().toString('base64')],
    [
      'api',
      'Api',
      some({
        ...shared,
        source_context,
        version: text,
        methods: list(method),
        mixins: list(some(all('name root', text))),
      }),
    ],
    ['type', 'Type', some({ ...shared, source_context, fields: list(field), oneofs: list(text) })],
    ['type', 'Enum', some({ ...shared, source_context, enumvalue: list(some({ name: text, number: int, options })) })],
  ];
  const zone = some(all('id version', text));
  const address =
    'region_code language_code postal_code sorting_code administrative_area locality sublocality organization';
  const common: readonly (readonly [string, string, Make])[] = [
    ['calendar_period', 'CalendarPeriod', below(8)],
    ['color', 'Color', some(all('red green blue alpha', double))],
    ['date', 'Date', some(all('year month day', int))],
    [
      'datetime',
      'DateTime',
      some({ ...all('year month day hours minutes seconds nanos', int), utc_offset: duration, time_zone: zone }),
    ],
    ['dayofweek', 'DayOfWeek', below(8)],
    ['decimal', 'Decimal', some({ value: text })],
    ['expr', 'Expr', some(all('expression title description location', text))],
    ['fraction', 'Fraction', some(all('numerator denominator', long))],
    ['interval', 'Interval', some(all('start_time end_time', timestamp))],
    ['latlng', 'LatLng', some(all('latitude longitude', double))],
    ['localized_text', 'LocalizedText', some(all('text language_code', text))],
    ['money', 'Money', some({ currency_code: text, units: long, nanos: int })],
    ['month', 'Month', below(13)],
    [
      'phone_number',
      'PhoneNumber',
      some({ ...all('e164_number extension', text), short_code: some(all('region_code number', text)) }),
    ],
    [
      'postal_address',
      'PostalAddress',
      some({ revision: int, ...all(address, text), ...all('address_lines recipients', list(text)) }),
    ],
    ['quaternion', 'Quaternion', some(all('x y z w', double))],
    ['timeofday', 'TimeOfDay', some(all('hours minutes seconds nanos', int))],
  ];
  return Object.entries({ protobuf, type: common }).flatMap(([folder, types]) =>
    types.map(([file, name, make]) => [`google/${folder}/${file}.proto`, `google.${folder}.${name}`, make] as const),
  );
}
