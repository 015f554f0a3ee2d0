import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Setting } from '../../src/config/schema/setting.ts';
import { commandsOf, fullName, helpOf } from '../../tools/generate-command-docs.ts';
import { exportedTypes } from './exported-types.ts';
import { schemaLines } from './json-schema.ts';
import { UpperBounds } from './upper-bounds.ts';

type Read = (file: string) => string;

/** The lines of the interface that the files of a checkout declare. */
export async function declaredInterface(checkout: string): Promise<string[]> {
  const read: Read = (file) => readFileSync(join(checkout, file), 'utf8');
  const load = (file: string) => import(join(checkout, file));
  const { brokerSchema, topicSchema, groupSchema } = await load('src/config/schema/index.ts');
  const actions: Record<string, { readonly fields: readonly string[] }> = (
    await load('src/server/test-mode/actions.ts')
  ).ACTIONS;
  const chart = JSON.parse(read('deploy/helm/chronik/values.schema.json'));
  const program = await (await load('src/cli/program.ts')).createProgram(['help']);
  const { helpText } = await load('src/config/help.ts');
  const testHelp = execFileSync(join(checkout, 'bin/chronik-server'), ['test', '--help'], { encoding: 'utf8' });
  return [
    ...exportedTypes(checkout),
    ...commandLines('chronik-server', helpText()),
    ...commandsOf(program).flatMap((command) => [...commandLines(fullName(command), helpOf(command))]),
    ...commandLines('chronik-server test', testHelp),
    ...settings('broker', brokerSchema),
    ...settings('topic', topicSchema),
    ...settings('group', groupSchema),
    ...Object.entries(actions).flatMap(([route, { fields }]) =>
      ['', ...fields].map((field) => `test-mode ${route} ${field}`.trim()),
    ),
    // A test compares this page with the server.
    ...metrics(read('docs/metrics.md')),
    ...grpc(read),
    ...schemaLines('helm ', chart, chart),
    ...globSync('wrappers/**/*.{java,py}', { cwd: checkout }).flatMap((file) => [
      ...wrapper(basename(file), read(file)),
    ]),
  ];
}

/** `output` is what `--help` prints for the command. */
function* commandLines(title: string, output: string): Iterable<string> {
  const command = `command ${title}`;
  yield command;
  for (const [, flags, help] of output.matchAll(/^ {2}(-\S+(?: \S+)*)(.*(?:\n {4,}\S.*)*)/gm)) {
    const names = flags!.match(/(?<=^| )--?[\w-]+/g)!;
    const argument = /[<A-Z]/.test(flags!.replaceAll(/(?<=^| )--?[\w-]+/g, '')) ? ' VALUE' : '';
    for (const name of names) yield `${command} ${name}${argument}`;
    const text = help!.replaceAll(/\s+/g, ' ');
    const choices = /choices: ((?:"[^"]*",? ?)+)/.exec(text)?.[1]?.match(/"[^"]*"/g) ?? [];
    for (const choice of choices) yield `${command} ${names.at(-1)} ${choice}`;
    // A default in words is part of the wording.
    const value = /\(default:? ("[^"]*"|-?\d+)\)/.exec(text)?.[1];
    if (value !== undefined) yield `${command} ${names.at(-1)} default ${value}`;
  }
}

/** `page` has list items such as "- Gauges: `a`, `b`", which can continue on indented lines. */
function* metrics(page: string): Iterable<string> {
  for (const [, type, names] of page.matchAll(/^- (Gauge|Counter|Histogram)s: (.*(?:\n {2}.*)*)/gm))
    for (const [name] of names!.matchAll(/chronik_\w+/g)) yield `metric ${name}: ${type!.toLowerCase()}`;
}

function* settings(kind: string, schema: ReadonlyMap<string, Setting>): Iterable<string> {
  for (const { name, type, defaultValue, works, update, aliases = [], choices = [] } of schema.values()) {
    const setting = `setting ${kind} ${name}`;
    yield `${setting}: ${type}`;
    if (works) yield `${setting} default ${JSON.stringify(defaultValue)}`;
    if (update !== 'read-only') yield `${setting} is dynamic`;
    for (const alias of aliases) yield `${setting} alias ${alias}`;
    for (const choice of choices) yield `${setting} choice ${choice}`;
  }
}

function* grpc(read: Read): Iterable<string> {
  const proto = read('docs/chronik-admin.proto').replaceAll(/\/\/.*/g, '');
  for (const [, name, body] of proto.matchAll(/^\w+ (\w+) \{(.*?)\}$/gms))
    for (const member of body!.split(';').slice(0, -1)) yield `grpc ${name} ${member.trim().replaceAll(/\s+/g, ' ')}`;
}

/** Public classes and methods; for Python also the names of the parameters, which callers use. */
function* wrapper(file: string, source: string): Iterable<string> {
  if (file.endsWith('.py')) {
    const bounds = new UpperBounds();
    for (const [, name, parameters = ''] of source.matchAll(
      /^ *(?:def|class) ([a-zA-Z]\w*|__init__)(?:\((.*?)\)(?: ->|:))?/gms,
    )) {
      yield `python ${file} ${name}`;
      for (const [, parameter] of parameters.matchAll(/(\w+):/g)) yield `python ${file} ${name}(${parameter})`;
      // Without brackets, whose commas separate no parameters.
      const required = parameters.replaceAll(/\[[^=:]*\]/g, '').match(/(?<![*\w])\w+(?=:[^=,]*(,|$))/g);
      bounds.add(`python ${file} ${name} needs only`, required ?? []);
    }
    yield* bounds.lines();
  } else if (/^public /m.test(source)) {
    for (const [, declaration] of source.matchAll(/^ *(public [^{;=]*|\S+ \w+\(\)(?= default ))/gm))
      yield `java ${file} ${declaration!
        .trim()
        .replaceAll(/\s+/g, ' ')
        .replaceAll(/ \w+(?=[,)])/g, '')}`;
  }
}
