import type { Case } from './case.ts';

const message = (
  fields: string,
  syntax = 'proto3',
) => `syntax = "${syntax}"; package p; message M { ${fields} } enum E { Z = 0; }
  message A { int32 x = 1; } message B { int32 x = 1; }`;
const change = (
  title: string,
  before: string,
  after: string,
  backward: true | string,
  forward: true | string,
): Case => [title, message(before), message(after), backward, forward];
const REMOVED = 'MESSAGE_REMOVED';
const SCALAR = 'FIELD_SCALAR_KIND_CHANGED';
const KIND = 'FIELD_KIND_CHANGED';
const MOVED = 'MULTIPLE_FIELDS_MOVED_TO_ONEOF';

/** Confluent's rules for Protobuf, and "Updating A Message Type" in Protobuf's language guide. */
export const protobufCases: readonly Case[] = [
  change('add a field', 'string a = 1;', 'string a = 1; string b = 2;', true, true),
  change('delete a field', 'string a = 1; string b = 2;', 'string a = 1; reserved 2;', true, true),
  change('rename a field', 'string a = 1;', 'string b = 1;', true, true),
  change('int32 to int64', 'int32 a = 1;', 'int64 a = 1;', true, true),
  change('int32 to bool', 'int32 a = 1;', 'bool a = 1;', true, true),
  change('int32 to an enum', 'int32 a = 1;', 'E a = 1;', true, true),
  change('int32 to sint32', 'int32 a = 1;', 'sint32 a = 1;', SCALAR, SCALAR),
  change('sint32 to sint64', 'sint32 a = 1;', 'sint64 a = 1;', true, true),
  change('string to bytes', 'string a = 1;', 'bytes a = 1;', true, true),
  change('fixed32 to sfixed32', 'fixed32 a = 1;', 'sfixed32 a = 1;', true, true),
  change('fixed32 to fixed64', 'fixed32 a = 1;', 'fixed64 a = 1;', SCALAR, SCALAR),
  change('float to double', 'float a = 1;', 'double a = 1;', SCALAR, SCALAR),
  change('string to int32', 'string a = 1;', 'int32 a = 1;', SCALAR, SCALAR),
  change('a scalar to a message', 'string a = 1;', 'A a = 1;', KIND, KIND),
  change('another message', 'A a = 1;', 'B a = 1;', 'FIELD_NAMED_TYPE_CHANGED', 'FIELD_NAMED_TYPE_CHANGED'),
  change('the same type, written in full', 'A a = 1;', '.p.A a = 1;', true, true),
  change('optional to repeated string', 'string a = 1;', 'repeated string a = 1;', true, true),
  change('optional to repeated number', 'int32 a = 1;', 'repeated int32 a = 1;', true, 'FIELD_NUMERIC_LABEL_CHANGED'),
  change('a map to a scalar', 'map<string, int32> a = 1;', 'int32 a = 1;', KIND, KIND),
  change('values of a map', 'map<string, int32> a = 1;', 'map<string, string> a = 1;', SCALAR, SCALAR),
  change(
    'one field into a new oneof',
    'string a = 1;',
    'oneof o { string a = 1; string b = 2; }',
    true,
    'ONEOF_FIELD_REMOVED',
  ),
  change(
    'two fields into a oneof',
    'string a = 1; string b = 2;',
    'oneof o { string a = 1; string b = 2; }',
    MOVED,
    true,
  ),
  change(
    'a field into an existing oneof',
    'string a = 1; oneof o { string b = 2; }',
    'oneof o { string a = 1; string b = 2; }',
    MOVED,
    true,
  ),
  change(
    'delete a field of a oneof',
    'oneof o { string a = 1; string b = 2; }',
    'oneof o { string a = 1; }',
    'ONEOF_FIELD_REMOVED',
    true,
  ),
  ['add a message', 'message M {}', 'message M {} message N {}', true, REMOVED],
  ['delete a message', 'message M {} message N {}', 'message M {}', REMOVED, true],
  ['delete a nested message', 'message M { message N {} }', 'message M {}', REMOVED, true],
  [
    'another package',
    'package a; message M { M m = 1; }',
    'package b; message M { M m = 1; }',
    'PACKAGE_CHANGED',
    'PACKAGE_CHANGED',
  ],
  [
    'a required field',
    message('', 'proto2'),
    message('required int32 a = 1;', 'proto2'),
    'REQUIRED_FIELD_ADDED',
    'REQUIRED_FIELD_REMOVED',
  ],
  [
    'require a field',
    message('optional int32 a = 1;', 'proto2'),
    message('required int32 a = 1;', 'proto2'),
    'REQUIRED_FIELD_ADDED',
    'FIELD_NUMERIC_LABEL_CHANGED',
  ],
  ['add a value to an enum', 'enum E { A = 0; }', 'enum E { A = 0; B = 1; }', true, true],
];
