/** Lets Flink and Confluent's client for Java use the schema registry; records go to Python and come from there. */
import { spawnSync } from 'node:child_process';
import { flinkJava } from '../checks.ts';
import { equal, runCheck, unique } from '../javascript/common.ts';
import { inPython } from '../javascript/schema-samples.ts';

function inJava(...work: readonly string[]): void {
  const [program = '', ...options] = flinkJava;
  const { status, stdout, stderr } = spawnSync(program, [...options, 'Schemas', ...work], { encoding: 'utf8' });
  equal(status, 0, `Java cannot ${work.join(' ')}: ${stdout}${stderr}`);
}

runCheck({
  'schema-avro': async () => {
    const sent = unique('schema-avro');
    inJava('produce', sent);
    inPython('consume', 'avro', sent);
    const received = unique('schema-avro');
    inPython('produce', 'avro', received);
    inJava('consume', received);
  },
  'schema-evolution': async () => inJava('evolution'),
});
