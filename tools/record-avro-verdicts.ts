// Records what Apache Avro's Java library says about generated pairs of schemas. Needs Maven and a JDK.
//   node tools/record-avro-verdicts.ts
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { avroSchema } from '../test/web/registry/generated/avro-schemas.ts';
import { pairsOf } from '../test/web/registry/generated/choices.ts';

const PAIRS = 3_000;

const reference = join(import.meta.dirname, 'registry-reference');
const jars = mkdtempSync(join(tmpdir(), 'chronik-avro-'));
try {
  const fetch = [
    '-q',
    '-B',
    '-f',
    join(reference, 'pom.xml'),
    'dependency:copy-dependencies',
    `-DoutputDirectory=${jars}`,
  ];
  execFileSync('mvn', fetch, { stdio: 'inherit' });
  const input = pairsOf(avroSchema, PAIRS)
    .map((pair) => JSON.stringify(pair))
    .join('\n');
  const answers = execFileSync('java', ['-cp', join(jars, '*'), join(reference, 'AvroVerdicts.java')], {
    input,
    maxBuffer: 2 ** 28,
  });
  writeFileSync(join(import.meta.dirname, '../test/data/registry-avro.jsonl.gz'), gzipSync(answers, { level: 9 }));
} finally {
  rmSync(jars, { recursive: true });
}
