/** An `sh` block of a page. CONTRIBUTING.md has the conventions. */
export interface Example {
  readonly line: number;
  readonly commands: string;
  /** The block directly after it, if that shows its output. */
  readonly claim?: Claim;
}

interface Claim {
  readonly kind: 'exact' | 'json';
  readonly text: string;
}

const BLOCK = /^( *)```(\w*)\n(.*?)^ *```$/gms;

export function examplesOf(page: string): Example[] {
  const blocks = [...page.matchAll(BLOCK)].map(({ 0: whole, 1: indent, 2: language, 3: text, index }) => ({
    language,
    text: text!.replace(new RegExp(`^${indent}`, 'gm'), ''),
    start: index,
    end: index + whole.length,
  }));
  return blocks.flatMap((block, at): Example[] => {
    if (block.language !== 'sh') return [];
    const example = { line: page.slice(0, block.start).split('\n').length, commands: block.text };
    const next = blocks[at + 1];
    if (next === undefined || page.slice(block.end, next.start).trim() !== '') return [example];
    if (next.language === '') return [{ ...example, claim: { kind: 'exact', text: next.text } }];
    if (next.language === 'json') return [{ ...example, claim: { kind: 'json', text: next.text } }];
    return [example];
  });
}

export function startsServer({ commands }: Example): boolean {
  return /\bchronik-server\b(?!.*--(check|help|version))/.test(commands);
}

/** Whether the block runs a server in the foreground, so that the reader continues in another terminal. */
export function occupiesTerminal(example: Example): boolean {
  return startsServer(example) && !/ &( |$)/m.test(example.commands);
}

/** Says how the output contradicts the page. In JSON, only the names of fields count, because times and ids vary. */
export function contradiction({ claim }: Example, output: string, errorOutput: string): string | undefined {
  if (claim === undefined) return undefined;
  if (claim.kind === 'exact') {
    const notes = new Set(errorOutput.split('\n').filter((line) => line !== ''));
    const results = claim.text.split('\n').filter((line) => !notes.has(line));
    return output.trimEnd() === results.join('\n').trimEnd()
      ? undefined
      : `the page claims this output:\n${claim.text}`;
  }
  const fields = (json: string): Set<string> => new Set([...json.matchAll(/"([^"]+)" *:/g)].map(([, name]) => name!));
  const present = fields(output);
  const missing = [...fields(claim.text)].filter((name) => !present.has(name));
  return missing.length === 0 ? undefined : `the output lacks these fields of the page: ${missing.join(', ')}`;
}
