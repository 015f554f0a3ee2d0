import type { AuditValue } from '../api/index.ts';
import { PrivateResource } from '../metadata/index.ts';
import { ApiKey, ErrorCode } from '../protocol/index.ts';
import type { Observer, ObserverServices, Observers } from './observer.ts';
import { withoutSecret } from './settings.ts';

/** The fields of a stored link that its owner sets. `credentials` is the name of a file. */
const FIELDS = ['bootstrapServers', 'topicPatterns', 'credentials', 'bytesPerSecond', 'acceptsGaps', 'isPaused'];

interface LinkRequest {
  readonly name: string;
  readonly action?: string;
  readonly validateOnly?: boolean;
}

interface LinkResponse {
  readonly errorCode: number;
  readonly topics?: readonly string[];
  readonly deletedTopics?: readonly string[];
}

export function linkObservers({ metadata }: ObserverServices): Observers {
  const settingsOf = (name: string): ReadonlyMap<string, string> => {
    const text = metadata.dynamicConfigs(PrivateResource.Link, name).get('link');
    if (text === undefined) return new Map();
    const link = JSON.parse(text) as Readonly<Record<string, unknown>>;
    const fields = FIELDS.map((field): [string, string] => [field, String(link[field])]);
    return new Map([...fields, ...Object.entries(link['options'] as Readonly<Record<string, string>>)]);
  };
  const observer =
    (usualAction: string): Observer<LinkRequest, LinkResponse> =>
    async ({ name, action = usualAction, validateOnly }) => {
      const before = settingsOf(name);
      return ({ errorCode, topics = [], deletedTopics = [] }) => {
        if (errorCode !== ErrorCode.NONE || validateOnly === true) return [];
        const after = settingsOf(name);
        const values: AuditValue[] = [
          ...[...new Set([...before.keys(), ...after.keys()])]
            .filter((key) => before.get(key) !== after.get(key))
            .map((key) => withoutSecret({ name: key, before: before.get(key) ?? null, after: after.get(key) ?? null })),
          ...topics.map((topic) => ({ name: `topic ${topic}`, before: null, after: action })),
          ...deletedTopics.map((topic) => ({ name: `topic ${topic}`, before: null, after: 'deleted' })),
        ];
        return [{ kind: 'link', name, action, values }];
      };
    };
  return [
    [ApiKey.CreateLink, observer('create')],
    [ApiKey.AlterLink, observer('alter')],
    [ApiKey.DeleteLink, observer('delete')],
  ];
}
