import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Command } from 'commander';
import { parse } from 'yaml';
import { createProgram } from '../../src/cli/program.ts';
import { helpText } from '../../src/config/help.ts';
import { findSetting } from '../../src/config/names.ts';
import { clientMetricsSchema, groupSchema, topicSchema } from '../../src/config/schema/index.ts';
import { missing, type Page, ROOT, wordsOf } from './pages.ts';

const SCRIPTS = ['{tools,bench,compat,sim}/**/*.{ts,mjs,sh}'];
const CHECKS = ['bin/*', '.ci/checks/*', '.github/workflows/*'];
const DEPLOYMENTS = ['deploy/Dockerfile', 'deploy/**/*.{yaml,tpl}'];
const program = await createProgram(['help']);

/** Settings, flags and variables of other programs: Kafka's clients, Connect, Confluent's registry, images, Node, libc. */
const FOREIGN = new Set([
  'batch.size',
  'client.rack',
  'enable.metrics.push',
  'fetch.min.bytes',
  'group.protocol',
  'isolation.level',
  'message.timeout.ms',
  'realm_access.roles',
  'rest.auth.basic.password',
  'rest.auth.basic.username',
  'rest.auth.type',
  'sasl.password',
  'socket.nagle.disable',
  'socket.timeout.ms',
  'topics.regex',
  'transaction.timeout.ms',
  'transactional.id',
  'errors.deadletterqueue.context.headers.enable',
  'response.http.headers.config',
  'glibc.malloc.hugetlb',
  '--additional',
  '--optimize-for-size',
  'KAFKA_SSL_KEY_CREDENTIALS',
  'KAFKA_ZOOKEEPER_CONNECT',
  'MIMALLOC_ALLOW_THP',
  'OTEL_EXPORTER_OTLP_LOGS_HEADERS',
  'OTEL_EXPORTER_OTLP_LOGS_PROTOCOL',
]);
/** Spelled like a setting, but a field of a record, a property in the code, a table of SQL or an example. */
const NO_SETTING =
  /^(value|customer|resource|status|process|chronik|org|v\d+)\.|^(request\.services|config\.access|state\.next|workers\.redrive|example\.com)$/;

function isSetting(name: string): boolean {
  return findSetting(name) !== undefined || [topicSchema, groupSchema, clientMetricsSchema].some((of) => of.has(name));
}

const chartValues = parse(readFileSync(join(ROOT, 'deploy/helm/chronik/values.yaml'), 'utf8'));

function isChartValue(name: string): boolean {
  return name.split('.').reduce((values, key) => values?.[key], chartValues) !== undefined;
}

test('every setting that a page names exists', () => {
  // Also the settings that the command reads from a client's file, and the names of loggers and headers.
  const strings = wordsOf(/(?<=['"`])[a-z][\w.]+(?=['"`=])/g, 'src/**/*.ts');
  const settingsOf = ({ spans, commands }: Page): string[] =>
    [
      ...spans.flatMap((span) => /^[a-z][a-z\d_]*(\.[a-z\d_]+)+(?==|$)/.exec(span)?.[0] ?? []),
      ...[...spans, ...commands]
        .filter((line) => /\bchronik(-server)? /.test(line))
        .flatMap((line) => line.match(/(?<= )[a-z]+(\.[a-z]+)+(?==)/g) ?? []),
    ].filter(
      (name) =>
        !NO_SETTING.test(name) &&
        !/\.(tsx?|[cm]?js|json|md|pem|crt|svc|properties|kcat|toml|ya?ml|sh|proto|txt)$/.test(name),
    );
  const exists = (name: string, { path }: Page): boolean =>
    isSetting(name) || strings.has(name) || FOREIGN.has(name) || (path === 'docs/kubernetes.md' && isChartValue(name));
  assert.deepEqual(missing(settingsOf, exists), []);
});

function flagsIn(line: string): string[] {
  return line.match(/(?<=^|\s)--[a-z][a-z\d-]*/g) ?? [];
}

function isServerFlag(flag: string): boolean {
  return findSetting(flag.slice(2)) !== undefined || flagsIn(helpText()).includes(flag);
}

function flagsOf(command: Command): string[] {
  return ['--help', ...command.options.flatMap(({ long }) => long ?? [])];
}

/** The uses of a program in a page, each up to the end of its command and without quoted arguments. */
function callsOf(name: string, { spans, commands }: Page): string[] {
  const call = new RegExp(`(?<=^|[|;=]\\S* |until |npx )${name} [^|;&#>]*`, 'g');
  return [...spans, ...commands].flatMap(
    (line) =>
      line
        .trim()
        .replace(/'[^']*'|"[^"]*"/g, 'TEXT')
        .match(call) ?? [],
  );
}

test('every chronik command in a page exists, with its flags', () => {
  const exists = (call: string): boolean => {
    const words = call
      .replace(/ (--context|--command-config|-b) \S+/g, '')
      .split(/ +/)
      .slice(1);
    let command = program;
    const flags = flagsOf(program);
    for (const word of words) {
      const below = command.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
      if (below === undefined) {
        const takesArguments = command.commands.length === 0 || command.registeredArguments.length > 0;
        if (/^[a-z]/.test(word) && word !== 'help' && !takesArguments) return false;
        break;
      }
      command = below;
      flags.push(...flagsOf(command));
    }
    return flagsIn(call).every((flag) => flags.includes(flag));
  };
  assert.deepEqual(
    missing((page) => callsOf('chronik', page), exists),
    [],
  );
});

test('every flag of chronik-server in a page exists', () => {
  assert.deepEqual(
    missing((page) => callsOf('chronik-server', page).flatMap(flagsIn), isServerFlag),
    [],
  );
});

test('every flag that a page names by itself, or with a script of the repository, exists', () => {
  const below = (command: Command): string[] => [...flagsOf(command), ...command.commands.flatMap(below)];
  const known = new Set([...below(program), ...wordsOf(/--[a-z][a-z\d-]*/g, ...SCRIPTS, 'bin/*', 'src/**/*.ts')]);
  const named = ({ spans, commands }: Page): string[] =>
    [...spans, ...commands].filter((line) => /^(--|node |npm run )/.test(line)).flatMap(flagsIn);
  const exists = (flag: string): boolean => known.has(flag) || isServerFlag(flag) || FOREIGN.has(flag);
  assert.deepEqual(missing(named, exists), []);
});

test('every environment variable that a page names is read', () => {
  const VARIABLE = /\b[A-Z][A-Z\d]*(_[A-Z][A-Z\d]*)+\b/g;
  // Error codes and constants are spelled like variables, and are checked with them.
  const known = wordsOf(VARIABLE, '{src,test}/**/*.ts', ...SCRIPTS, ...CHECKS, ...DEPLOYMENTS);
  const ours = wordsOf(VARIABLE, 'src/**/*.ts', ...SCRIPTS, ...DEPLOYMENTS);
  const named = ({ spans, commands }: Page): string[] =>
    [...spans, ...commands].flatMap((line) => line.match(VARIABLE) ?? []);
  const exists = (variable: string): boolean => {
    const [, prefix, name] = /^(CHRONIK|KAFKA(?:_CFG)?)_(\w+)$/.exec(variable) ?? [];
    if (name !== undefined && [name, name.replace(/_FILE$/, '')].some((each) => findSetting(each))) return true;
    const isForUsers = prefix === 'CHRONIK' && !variable.startsWith('CHRONIK_TEST_');
    return (isForUsers ? ours : known).has(variable) || FOREIGN.has(variable);
  };
  assert.deepEqual(missing(named, exists), []);
});
