import type { RequestContext } from '../../../api/index.ts';
import type { MetadataView, TopicImage } from '../../../metadata/index.ts';
import type { Message } from '../request-subjects.ts';

const FRANZ_GO = 'kgo';

/**
 * franz-go refuses for good to read or write a topic whose id has changed. So its clients see the id that a topic had
 * in its first test, and take a reset for a truncation of the log.
 */
export class TopicIds {
  readonly #firstIds = new Map<string, string>();
  readonly #names = new Map<string, string>();
  /** It does not name its software on every connection. */
  readonly #clientIds = new Set<string>();

  /** To be called before a reset deletes the topic. */
  keep({ name, id }: TopicImage): void {
    if (this.#firstIds.has(name)) return;
    this.#firstIds.set(name, id);
    this.#names.set(id, name);
  }

  /** A topic that a client deletes and creates again has a new id, as in Kafka. */
  forget(name: string): void {
    this.#names.delete(this.#firstIds.get(name) ?? '');
    this.#firstIds.delete(name);
  }

  /** `handle` gets and returns the real ids. */
  translate(
    { clientId, clientSoftwareName: software }: RequestContext,
    request: Message,
    metadata: () => MetadataView,
    handle: (request: Message) => unknown,
  ): unknown {
    if (software === FRANZ_GO) this.#clientIds.add(clientId);
    else if (software !== '' || !this.#clientIds.has(clientId)) return handle(request);
    // The topic may be deleted before the response.
    const asked = new Map<string, string>();
    const own = withIds(request, (id) => {
      const present = metadata().topic(this.#names.get(id) ?? '')?.id ?? id;
      asked.set(present, id);
      return present;
    });
    const shown = (id: string): string =>
      asked.get(id) ?? this.#firstIds.get(metadata().topicById(id)?.name ?? '') ?? id;
    return Promise.resolve(handle(own as Message)).then((response) => withIds(response, shown));
  }
}

function withIds(value: unknown, replace: (id: string) => string): unknown {
  if (Array.isArray(value)) return value.map((each) => withIds(each, replace));
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const field = ([name, each]: [string, unknown]) => [
    name,
    name === 'topicId' && typeof each === 'string' ? replace(each) : withIds(each, replace),
  ];
  return Object.fromEntries(Object.entries(value).map(field));
}
