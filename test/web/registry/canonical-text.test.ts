import assert from 'node:assert/strict';
import { test } from 'node:test';
import protobuf from 'protobufjs';
import type { SchemaType } from '../../../src/schemas/index.ts';
import { parseSchema } from '../../../src/schemas/index.ts';

const textOf = async (type: SchemaType, schema: string): Promise<string> =>
  (await parseSchema(type, schema, [], true)).text;

test('an Avro schema is stored as Java writes it', async () => {
  const cases: readonly (readonly [string, string])[] = [
    ['{"type": "string"}', '"string"'],
    ['string', '"string"'],
    ['{"type": {"type": "array", "items": {"type": "int"}}}', '{"type":"array","items":"int"}'],
    ['{"fields": [{"type": "n.E", "name": "b"}], "name": "n.R", "type": "record"}', 'Undefined schema: n.E'],
    [
      '{"name":"n.R","type":"record","x":1,"fields":[{"name":"a","type":{"name":"E","type":"enum","symbols":["A"]},"default":"A"},{"type":"n.E","name":"b","order":"ascending"}]}',
      '{"type":"record","name":"R","namespace":"n","fields":[{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"A"},{"name":"b","type":"E"}],"x":1}',
    ],
    ['{"type":"int","logicalType":"date"}', '{"type":"int","logicalType":"date"}'],
  ];
  for (const [schema, expected] of cases)
    if (expected.startsWith('Undefined')) await assert.rejects(textOf('AVRO', schema), new RegExp(expected));
    else assert.equal(await textOf('AVRO', schema), expected);
});

test('numbers keep their digits', async () => {
  const schema = '{"minimum":1.0,"maximum":12345678901234567890,"default":1e400}';
  assert.equal(await textOf('JSON', schema.replaceAll(',', ' , ')), schema);
});

test('schemas that differ only in their order are equal when they are normalized', async () => {
  const normalized = async (type: SchemaType, schema: string) => (await parseSchema(type, schema, [])).normalized();
  assert.equal(
    await normalized('JSON', '{"type":"object","properties":{"b":{},"a":{}}}'),
    await normalized('JSON', '{"properties":{"a":{},"b":{}},"type":"object"}'),
  );
  assert.equal(
    await normalized('PROTOBUF', 'syntax="proto3"; message M { int32 b = 2; int32 a = 1; }'),
    await normalized('PROTOBUF', 'syntax="proto3"; message M { int32 a = 1; /* second */ int32 b = 2; }'),
  );
});

const PROTO = `syntax = "proto3";
package shop.v1;

import "google/protobuf/timestamp.proto";
import "confluent/meta.proto";

option java_package = "com.example";
option optimize_for = SPEED;

message Order {
  reserved 5, 7 to 9;
  reserved "old";

  string name = 1 [deprecated = true];
  optional int32 count = 2;
  repeated Line lines = 3;
  map<string, Line> by_name = 4;
  google.protobuf.Timestamp created = 6 [json_name = "at"];
  State state = 12;
  string card = 13 [(confluent.field_meta) = {
    doc: "of the payer",
    tags: [
      "PII"
    ]
  }];

  oneof target {
    string street = 10;
    Line.Inner inner = 11;
  }

  message Line {
    bytes data = 1;
${'  '}
    message Inner {}
  }
}
enum State {
  UNKNOWN = 0;
  PAID = 1;
}

service Orders {
  rpc Watch (Order) returns (stream Order);
}
`;

test('a Protobuf schema is the same as text and as descriptor', async () => {
  const parsed = await parseSchema('PROTOBUF', PROTO, [], true);
  assert.equal(parsed.text, PROTO);
  const serialized = parsed.inFormat!('serialized')!;
  assert.equal((await parseSchema('PROTOBUF', serialized, [], true)).identity(), parsed.identity());
  // Other programs read the text as well.
  const { root } = protobuf.parse(PROTO);
  assert.equal(root.lookupType('shop.v1.Order').fieldsArray.length, 9);
});

test('old Protobuf schemas keep their groups, defaults and extensions', async () => {
  const text = `syntax = "proto2";

message M {
  required string a = 1 [default = "x\\"y"];
  optional double b = 2 [default = -1.5];

  repeated group Item = 3 {
    optional int32 c = 1;
  }

  extensions 100 to max;
}

extend M {
  optional string more = 100;
}
`;
  const parsed = await parseSchema('PROTOBUF', text, [], true);
  assert.equal(parsed.text, text);
  assert.equal(
    (await parseSchema('PROTOBUF', parsed.inFormat!('serialized')!, [], true)).identity(),
    parsed.identity(),
  );
});
