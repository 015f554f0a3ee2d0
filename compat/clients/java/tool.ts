/** Starts Apache Kafka's command line tools for the checks. */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { java } from '../checks.ts';
import { bootstrap, expect, unique } from '../javascript/common.ts';

interface Run {
  readonly code: number | null;
  readonly output: string;
}

/** Folder for files of the checks. */
export const work = process.env['COMPAT_DIRECTORY'] ?? tmpdir();

interface ToolOptions {
  readonly input?: string;
  /** The parameters are complete. By default, `--bootstrap-server` is added before them. */
  readonly bare?: boolean;
}

/** Starts a tool, which the caller can stop or wait for. */
export function launch(name: string, parameters: readonly string[], { input = '', bare = false }: ToolOptions = {}) {
  const [program = '', ...options] = java;
  const mainClass = `org.apache.kafka.tools.${name}`;
  const server = bare ? [] : ['--bootstrap-server', bootstrap];
  const child = spawn(program, [...options, mainClass, ...server, ...parameters]);
  let output = '';
  const gather = (chunk: Buffer): void => {
    output += chunk.toString();
  };
  child.stdout.on('data', gather);
  child.stderr.on('data', gather);
  const done = new Promise<Run>((resolve) => child.on('close', (code) => resolve({ code, output })));
  child.stdin.end(input);
  return { done, output: () => output, stop: () => child.kill('SIGTERM') };
}

/** Runs a tool to its end and returns its output. */
export function tool(name: string, parameters: readonly string[], options?: ToolOptions): Promise<Run> {
  return launch(name, parameters, options).done;
}

export async function succeeds(name: string, parameters: readonly string[], options?: ToolOptions): Promise<string> {
  const { code, output } = await tool(name, parameters, options);
  expect(code === 0, `${name} ${parameters.join(' ')} ended with ${code}:\n${output}`);
  return output;
}

export function contains(output: string, parts: readonly (string | RegExp)[]): void {
  for (const part of parts) {
    const found = typeof part === 'string' ? output.includes(part) : part.test(output);
    expect(found, `no ${part} in:\n${output}`);
  }
}

export async function createTopic(name: string, partitions = 1): Promise<string> {
  const topic = unique(name);
  await succeeds('TopicCommand', ['--create', '--topic', topic, '--partitions', `${partitions}`]);
  return topic;
}

/** Writes lines `key<TAB>value` to partition 0 of a topic. */
export function fill(topic: string, lines: readonly string[]): Promise<string> {
  const properties = ['--reader-property', 'parse.key=true', '--topic', topic];
  return succeeds('ConsoleProducer', properties, { input: lines.map((line) => `${line}\n`).join('') });
}

export function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `k${i}\tv${i}`);
}
