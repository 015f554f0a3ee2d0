import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const FOLDER = new URL('../src/protocol/records/', import.meta.url);
const PROGRAMS = ['crc-fold', 'lz4-block'] as const;
type Program = (typeof PROGRAMS)[number];

interface Assembler {
  parseWat(name: string, text: string): { validate(): void; toBinary(options: object): { buffer: Uint8Array } };
}

export function codeFile(program: Program): URL {
  return new URL(`${program}-code.ts`, FOLDER);
}

/** Assembles the program's .wat file, and returns the text of the module that contains the result. */
export async function renderCode(program: Program): Promise<string> {
  const require = createRequire(import.meta.url);
  const assembler: Assembler = await require('wabt')();
  const source = `${program}.wat`;
  const module = assembler.parseWat(source, readFileSync(new URL(source, FOLDER), 'utf8'));
  module.validate();
  const code = Buffer.from(module.toBinary({}).buffer).toString('base64');
  const name = `${program.toUpperCase().replace('-', '_')}_CODE`;
  return `// Generated from ${source} by tools/assemble-wasm.ts.\nexport const ${name}: string =\n  '${code}';\n`;
}

if (import.meta.main)
  for (const program of PROGRAMS) void renderCode(program).then((code) => writeFileSync(codeFile(program), code));
