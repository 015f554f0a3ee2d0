import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { exportedTypes } from '../../compat/promise/exported-types.ts';
import { brokenLines } from '../../compat/promise/upper-bounds.ts';

/** A declaration in a release, and later. Each gets a name of its own for `X`. */
type Change = readonly [released: string, now: string];

const input = (members: string): string => `export interface X { ${members} } export function useX(x: X): void {}`;
const output = (members: string): string => `export interface X { ${members} } export declare function getX(): X;`;
const union = (type: string): string => `export type X = ${type}; export function useX(x: X): void {}`;

const BREAKS: readonly Change[] = [
  ['export class X { constructor(a: 1) {} }', 'export class X { constructor(a: 1, b: 2) {} }'],
  ['export class X {}', 'export class X { constructor(a: 1) {} }'],
  ['export class X { constructor() {} }', 'export class X { private constructor() {} }'],
  ['export class X {}', 'export abstract class X {}'],
  ['export class X { run() {} }', 'export class X { run(a: 1) {} }'],
  ['export class X { run() {} }', 'export class X { static run() {} }'],
  ['export class X { static run() {} }', 'export class X { run() {} }'],
  ['export class X { size = 1 + 1 }', 'export class X { readonly size = 1 + 1 }'],
  ['export class X {}', 'class X {} export type { X };'],
  ['export function X() {}', 'export function X(a: 1) {}'],
  ['export function X(a?: 1) {}', 'export function X(a: 1 | undefined) {}'],
  ['export function X(a: { b: 1 }) {}', 'export function X(a: { b: 1; c: 1 }) {}'],
  ['export declare function X(): string;', 'export declare function X(): string | null;'],
  ['export interface X { a: 1 }', 'export interface X<T> { a: 1 }'],
  [input('a?: 1'), input('a?: 1; b: 1')],
  [input('a?: 1'), input('a: 1 | undefined')],
  [input('on(a: string): void'), input('on(a: string | undefined): void')],
  [output('a: string'), output('a?: string')],
  [output('run(): void'), output('run(a: 1): void')],
  [union('{ kind: "a"; n: 1 } | { kind: "b" }'), union('{ kind: "a"; n: 1 } | { kind: "b"; n: 1 }')],
];

const ADDITIONS: readonly Change[] = [
  ['export class X { constructor(a: 1) {} }', 'export class X { constructor(a: 1, b = 2) {} more() {} }'],
  ['export function X(a: 1) {}', 'export function X(a?: 1 | 2, ...more: 1[]) {}'],
  ['export interface X { a: 1 }', 'export interface X<T = 1> { a: 1 }'],
  [input('a: 1'), input('a?: 1; b?: 1')],
  [input('on(a: 1): void'), input('on(a: 1, b: 1): void')],
  [output('a: "x" | "y"'), output('a: "x" | "y" | "z"; b: 1')],
  [union('{ kind: "a" } | { kind: "b" }'), union('{ kind: "a" } | { kind: "b" } | { kind: "c"; n: 1 }')],
];

function linesOf(declarations: readonly string[]): string[] {
  const checkout = mkdtempSync(join(tmpdir(), 'chronik-promise-'));
  try {
    for (const module of ['server', 'protocol']) mkdirSync(join(checkout, 'src', module), { recursive: true });
    const files = {
      'tsconfig.json': JSON.stringify({ compilerOptions: { strict: true, lib: ['es5'], types: [] } }),
      'src/server/package.ts': declarations.map((each, at) => each.replaceAll('X', `X${at}_`)).join('\n'),
      'src/server/testing.ts': 'export {};',
      'src/protocol/package.ts': 'export {};',
    };
    for (const [file, text] of Object.entries(files)) writeFileSync(join(checkout, file), text);
    return exportedTypes(checkout);
  } finally {
    rmSync(checkout, { recursive: true });
  }
}

function reported(changes: readonly Change[]): Change[] {
  const found = new Set(linesOf(changes.map(([, now]) => now)));
  const broken = brokenLines(linesOf(changes.map(([released]) => released)), found);
  return changes.filter((_, at) => broken.some((line) => line.includes(`X${at}_`)));
}

test('a change of an export that breaks the programs of a release breaks a line of its interface', () => {
  assert.deepEqual(reported(BREAKS), BREAKS);
});

test('an addition that no program can notice breaks no line of the interface', () => {
  assert.deepEqual(reported(ADDITIONS), []);
});
