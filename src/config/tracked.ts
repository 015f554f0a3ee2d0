import { ServerConfig } from './live.ts';
import { findSetting, isListenerSetting } from './names.ts';
import { consoleLoginSettings } from './schema/console-login.ts';
import { securitySettings } from './schema/security.ts';
import type { Overrides } from './types.ts';

/** Security settings that are listed with the ports that they protect. */
const ELSEWHERE = [
  'metrics.token',
  'schema.registry.auth.enabled',
  'schema.registry.users',
  ...consoleLoginSettings.map(({ name }) => name),
];

/** Static settings that know which of them were read. */
export class TrackedConfig extends ServerConfig {
  readonly #read: ReadonlySet<string>;

  constructor(settings: Overrides) {
    const read = new Set<string>();
    super(settings, (name) => read.add(name));
    this.#read = read;
  }

  /**
   * Returns the settings in `names` that are about security or one listener, and have not been read. Settings that
   * never work are left out.
   */
  unread(names: Iterable<string>): string[] {
    const isWatched = (name: string): boolean =>
      isListenerSetting(name) || ELSEWHERE.includes(name) || securitySettings.some((each) => each.name === name);
    return [...names].filter((name) => isWatched(name) && !this.#read.has(name) && findSetting(name)!.works);
  }
}
