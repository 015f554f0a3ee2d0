import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ServerConfig } from '../../src/config/index.ts';
import {
  brokerSchema,
  brokerSynonyms,
  groupBound,
  groupSchema,
  type Setting,
  topicSchema,
  topicSynonyms,
} from '../../src/config/schema/index.ts';

/** Settings that the code need not mention, and why. */
const NEEDS_NO_MENTION = new Map([
  ['raft', 'without effect: a single node is a Raft group too'],
  ['log.flush.scheduler.interval.ms', 'a synonym of flush.ms, but not the other way round'],
]);

/**
 * These tests search the source text for names, so that a setting is not forgotten. They do not show that it has the
 * documented effect: the tests of the modules do.
 */
const SRC = fileURLToPath(new URL('../../src/', import.meta.url));
const sources = readdirSync(SRC, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));

function textOf(included: (path: string) => boolean): string {
  const texts = sources.filter(included).map((path) => readFileSync(join(SRC, path), 'utf8'));
  return texts.join('\n').replace(/\/\*\*.*?\*\//gs, '');
}

const code = textOf((path) => !/^(config\/schema|protocol\/generated|sim)\//.test(path));
const quotedNames = new Set(code.match(/(?<=')[\w.-]+(?=')/g));

function isMentioned(name: string): boolean {
  return quotedNames.has(name);
}

/** `groupNumber(…, name)` reads a group setting together with the broker's default and bounds for it. */
function readForGroups(name: string): boolean {
  return [...groupSchema.keys()].some(
    (own) => isMentioned(own) && [`group.${own}`, groupBound(own, 'min'), groupBound(own, 'max')].includes(name),
  );
}

function hasMention(setting: Setting): boolean {
  const names = brokerSchema.has(setting.name) ? brokerSynonyms(setting.name).map(({ name }) => name) : [];
  const topicNames = [...topicSynonyms].filter(([, broker]) => names.includes(broker)).map(([topic]) => topic);
  return [setting.name, ...names, ...topicNames].some(isMentioned) || readForGroups(setting.name);
}

test('the code mentions every setting that is documented to work', () => {
  const working = [...brokerSchema.values(), ...topicSchema.values(), ...groupSchema.values()].filter(
    ({ works }) => works,
  );
  const missing = working.filter((setting) => !hasMention(setting)).map(({ name }) => name);
  assert.deepEqual(
    missing.filter((name) => !NEEDS_NO_MENTION.has(name)),
    [],
  );
});

test('the code outside of the configuration mentions every topic setting', () => {
  const consumers = textOf(
    (path) => !/^(config|protocol|sim)\//.test(path) && !/(types|options|internal-topics)\.ts$/.test(path),
  );
  const missing = Object.keys(new ServerConfig().topicSettings(new Map())).filter(
    (field) => !new RegExp(`\\b${field}\\b`).test(consumers),
  );
  assert.deepEqual(missing, []);
});
