import { useState } from 'preact/hooks';
import { ChangeDialog, Field, Select } from '../../components/index.ts';
import { type SchemaType, TYPE_NAMES } from './types.ts';

interface RegisterDialogProps {
  /** If set, the dialog registers the next version of this subject. */
  readonly subject?: string;
  readonly type?: SchemaType;
  readonly schema?: string;
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  readonly onDone: (subject: string) => void;
  readonly onClose: () => void;
}

const EXAMPLES: Readonly<Record<SchemaType, string>> = {
  AVRO: '{ "type": "record", "name": "Order", "fields": [{ "name": "id", "type": "long" }] }',
  JSON: '{ "type": "object", "properties": { "id": { "type": "integer" } } }',
  PROTOBUF: 'syntax = "proto3";\nmessage Order { int64 id = 1; }',
};

/** Registers a schema, and checks validity and compatibility while it is typed. */
export function RegisterDialog({ onDone, onClose, ...initial }: RegisterDialogProps) {
  const [subject, setSubject] = useState(initial.subject ?? '');
  const [type, setType] = useState<SchemaType>(initial.type ?? 'AVRO');
  const [schema, setSchema] = useState(initial.schema ?? '');
  const [references, setReferences] = useState(
    (initial.references ?? []).map((each) => `${each.name} ${each.subject} ${each.version}`).join('\n'),
  );
  const lines = references.split('\n').filter((line) => line.trim() !== '');
  const parsed = lines.map((line) => /^\s*(\S+)\s+(.+?)\s+(\d+|latest)\s*$/.exec(line));
  const wrong = parsed.indexOf(null);
  const isNew = initial.subject === undefined;
  return (
    <ChangeDialog
      title={isNew ? 'Register schema' : `New version of ${subject}`}
      method="POST"
      path={`_api/schemas/subjects/${encodeURIComponent(subject)}/versions`}
      body={{
        schema,
        schemaType: type,
        references: parsed.flatMap((found) =>
          found === null
            ? []
            : [{ name: found[1], subject: found[2], version: found[3] === 'latest' ? -1 : Number(found[3]) }],
        ),
      }}
      isComplete={subject !== '' && schema.trim() !== '' && wrong === -1}
      action="Register"
      done="The schema is registered"
      onDone={() => onDone(subject)}
      onClose={onClose}
      isWide
    >
      {isNew && (
        <div class="columns">
          <Field
            label="Subject"
            value={subject}
            onInput={setSubject}
            hint="By default, serializers use TOPIC-value and TOPIC-key."
          />
          <Select
            label="Type"
            value={type}
            options={Object.entries(TYPE_NAMES) as [SchemaType, string][]}
            onChange={setType}
          />
        </div>
      )}
      <Field label="Schema" value={schema} onInput={setSchema} rows={16} placeholder={EXAMPLES[type]} isCode />
      <Field
        label="References"
        value={references}
        onInput={setReferences}
        rows={2}
        isCode
        placeholder="com.example.Customer customers-value 1"
        hint="Other schemas that this one names, one a line: name, subject, version or latest."
        error={wrong === -1 ? undefined : `Line ${wrong + 1} needs a name, a subject and a version.`}
      />
    </ChangeDialog>
  );
}
