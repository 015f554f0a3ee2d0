// Compares with the results that tools/java-reference.ts has recorded.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { translateJavaPattern } from '../../src/base/index.ts';
import { resolvedSettings } from '../../src/cli/connection/config-providers.ts';
import { UsageError } from '../../src/cli/failure.ts';
import { type Terminal, withTerminal } from '../../src/cli/output/terminal.ts';
import { readProperties } from '../../src/config/index.ts';
import { CASES, RECORDED, VARIABLES, writeProvidedFiles } from '../support/java-cases.ts';
import { withFolder } from '../support/process.ts';

const java = JSON.parse(readFileSync(RECORDED, 'utf8'));

/** Lists the cases whose result is not the recorded one. */
function differences<Case>(cases: readonly Case[], recorded: unknown[], resultOf: (each: Case) => unknown): string[] {
  assert.equal(recorded.length, cases.length);
  return cases.flatMap((each, index) => {
    const [ours, theirs] = [JSON.stringify(resultOf(each)), JSON.stringify(recorded[index])];
    return ours === theirs ? [] : [`${JSON.stringify(each)}: ${ours}, in Java ${theirs}`];
  });
}

test('properties files are read as Java reads them', () => {
  // Java makes an empty entry of a backslash that is alone in the last line. No setting has an empty name.
  const named = (entries: [string, unknown][]) => entries.filter(([name]) => name !== '').toSorted();
  const read = (text: string) => named(readProperties(text).map(({ name, value }) => [name, value]));
  const expected = java.properties.map((each: object) => named(Object.entries(each)));
  assert.deepEqual(differences(CASES.properties, expected, read), []);
});

test('named classes match the characters that they match in Java', () => {
  const matches = (pattern: string) => {
    const translated = new RegExp(`^${translateJavaPattern(pattern).source}$`, 'v');
    return CASES.characters.filter((each) => translated.test(each)).join('');
  };
  assert.deepEqual(differences(CASES.patterns, java.patterns, matches), []);
});

test("config providers give the values of Kafka's clients, and an error where those give none", () =>
  withFolder(async (folder) => {
    writeProvidedFiles(folder);
    const resolved = (settings: object) => {
      try {
        const inFolder = JSON.parse(JSON.stringify(settings).replaceAll('FOLDER', folder));
        const value = resolvedSettings(inFolder, /^ssl/).get('ssl.key.password')!;
        return value.includes('${') ? null : value;
      } catch (error) {
        if (error instanceof UsageError) return null;
        throw error;
      }
    };
    const expected = java.providers.map((value: string | null) => (value?.includes('${') ? null : value));
    const terminal = { environment: VARIABLES, stderr: { write() {} } } as unknown as Terminal;
    assert.deepEqual(await withTerminal(terminal, async () => differences(CASES.providers, expected, resolved)), []);
  }));
