import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { test } from 'node:test';
import { applyEdits } from './findings/finding.ts';
import { findings } from './findings/index.ts';

test('the edits of each former defect fit the sources', () => {
  for (const { edits } of findings) {
    for (const { file } of edits) {
      const source = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
      const edited = applyEdits(file, source, edits);
      assert.notEqual(edited, source);
      assert.doesNotThrow(() => stripTypeScriptTypes(edited), `the edits of ${file} leave no valid code`);
    }
  }
});

test('no edit of a former defect depends on the words of a comment', () => {
  for (const { file, from } of findings.flatMap(({ edits }) => edits)) {
    const source = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
    const code = source.replace(/^\s*(\/\/|\/?\*).*$/gm, '');
    assert.ok(code.includes(from), `"${from}" matches a comment of ${file}`);
  }
});
