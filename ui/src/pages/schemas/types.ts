import type { SubjectAnswer, SubjectsAnswer } from '../../../../src/web/registry/http/console-routes.ts';

export type { SubjectsAnswer };
export type SubjectRow = SubjectsAnswer['subjects'][number];
export type Subject = SubjectAnswer;
export type Version = Subject['versions'][number];
export type SchemaType = SubjectRow['type'];
type Source = SubjectRow['compatibilitySource'];

export const TYPE_NAMES: Readonly<Record<SchemaType, string>> = {
  AVRO: 'Avro',
  JSON: 'JSON Schema',
  PROTOBUF: 'Protobuf',
};

export const SOURCES: Readonly<Record<Source, string>> = {
  subject: 'set for this subject',
  context: 'from its context',
  global: 'as for all subjects',
  default: 'the server’s default',
};
