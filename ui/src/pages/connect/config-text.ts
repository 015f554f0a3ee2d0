import type { Config } from './types.ts';

/**
 * Reads settings, or the body of a request to a worker as the manuals of plugins show it. Throws with a message for the
 * user.
 */
export function parseConfig(text: string): Config {
  let given: unknown;
  try {
    given = JSON.parse(text);
  } catch (error) {
    throw new Error(`The settings are not valid JSON: ${(error as Error).message}`);
  }
  if (!isObject(given)) throw new Error('The settings must be a JSON object.');
  let settings = given;
  if (isObject(given.config)) {
    const { config, ...rest } = given;
    const [other] = Object.keys(rest).filter((field) => field !== 'name');
    if (other !== undefined) throw new Error(`"${other}" is not supported next to "config".`);
    settings = { ...rest, ...config };
  }
  const entries = Object.entries(settings).map(([name, value]) => {
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isSafeInteger(value))
      return [name, String(value)];
    throw new Error(`The value of ${name} must be text in quotes.`);
  });
  return Object.fromEntries(entries);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
