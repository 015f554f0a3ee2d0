// The same log lines as a request of each way in.
import protobuf from 'protobufjs';

type Json = Readonly<Record<string, unknown>>;

export interface Way {
  /** The path after the address, and the headers, of a request to this topic. */
  readonly target: (topic: string) => readonly [path: string, headers: Record<string, string>];
  readonly body: (lines: readonly string[]) => Uint8Array;
}

/** The values of an object by their dotted names. */
function leavesOf(json: Json, prefix = ''): [string, unknown][] {
  return Object.entries(json).flatMap(([name, value]) =>
    typeof value === 'object' && value !== null
      ? leavesOf(value as Json, `${prefix}${name}.`)
      : [[prefix + name, value]],
  );
}

const bulkBody = (lines: readonly string[]): Buffer =>
  Buffer.from(lines.map((line) => `{"index":{}}\n${line}\n`).join(''));

function csvBody(lines: readonly string[]): Buffer {
  const rows = lines.map((line) => new Map(leavesOf(JSON.parse(line))));
  const names = [...new Set(rows.flatMap((row) => [...row.keys()]))];
  const cell = (value: unknown = ''): string =>
    /[",\n]/.test(String(value)) ? `"${String(value).replaceAll('"', '""')}"` : String(value);
  return Buffer.from([names, ...rows.map((row) => names.map((name) => cell(row.get(name))))].join('\r\n'));
}

/** An `ExportLogsServiceRequest` with the message as the body, and the other fields as attributes. */
function otlpBody(lines: readonly string[]): Uint8Array {
  const writer = protobuf.Writer.create();
  const begin = (field: number): protobuf.Writer => writer.uint32((field << 3) | 2).fork();
  const anyValue = (field: number, value: unknown): void => {
    begin(field);
    if (Number.isInteger(value)) writer.uint32(3 << 3).int64(value as number);
    else writer.uint32((1 << 3) | 2).string(String(value));
    writer.ldelim();
  };
  begin(1);
  begin(2);
  for (const line of lines) {
    const { message, ...others } = JSON.parse(line) as Json;
    begin(2)
      .uint32((1 << 3) | 1)
      .fixed64(Date.now() * 1e6);
    anyValue(5, message);
    for (const [name, value] of leavesOf(others)) {
      begin(6)
        .uint32((1 << 3) | 2)
        .string(name);
      anyValue(2, value);
      writer.ldelim();
    }
    writer.ldelim();
  }
  return writer.ldelim().ldelim().finish();
}

const NDJSON = { 'content-type': 'application/x-ndjson' };

export const WAYS: Readonly<Record<string, Way>> = {
  bulk: { target: (topic) => [`/${topic}/_bulk`, NDJSON], body: bulkBody },
  otlp: {
    target: (topic) => ['/v1/logs', { 'content-type': 'application/x-protobuf', 'x-chronik-topic': topic }],
    body: otlpBody,
  },
  csv: { target: (topic) => [`/_api/topics/${topic}/records`, { 'content-type': 'text/csv' }], body: csvBody },
};
