const RULES: readonly (readonly [RegExp, string])[] = [
  [/^be >= /, 'be at least '],
  [/^be <= /, 'be at most '],
  [/^be > /, 'be more than '],
  [/^be integer$/, 'be a whole number'],
  [/^be number$/, 'be a number'],
  [/^be equal to one of the allowed values:/, 'be one of'],
  [/^NOT have more than/, 'have at most'],
  [/^NOT have fewer than/, 'have at least'],
];

/** A refusal of the HTTP API in the words of a form, whose user sees neither a request nor Kafka's error codes. */
export function formMessage(message: string): string {
  const [, name, rule] = /^(\S+) in the (?:body|query|path) must (.+)$/.exec(message) ?? [];
  if (name === undefined) return message.replace(/ \([A-Z]+(?:_[A-Z]+)+\)$/, '');
  const field = name.replace(/\.\d+|Ms$/g, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  const words = RULES.reduce((text, [pattern, plain]) => text.replace(pattern, plain), rule!);
  return `The value for "${field}" must ${words}.`;
}
