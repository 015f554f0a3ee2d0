import type { MetricFamily } from '../../base/index.ts';
import type { LinkAdmin, LinkServices, LinkTotals, NodeLinks } from '../../links/index.ts';
import { PrivateResource } from '../../metadata/index.ts';

const METRICS: readonly (readonly [name: string, MetricFamily['type'], keyof LinkTotals, help: string])[] = [
  [
    'chronik_link_copied_bytes_total',
    'counter',
    'copiedBytes',
    'Bytes that this node has copied from the source of a link.',
  ],
  ['chronik_link_partitions', 'gauge', 'partitions', 'Partitions of a link that this node leads.'],
  [
    'chronik_link_waiting_partitions',
    'gauge',
    'waiting',
    'Partitions that cannot be mirrored now, for example without contact to the source.',
  ],
  [
    'chronik_link_stopped_partitions',
    'gauge',
    'stopped',
    'Partitions that are stopped, because the mirror would differ from the source.',
  ],
  [
    'chronik_link_lag_records',
    'gauge',
    'lagRecords',
    'Total lag in offsets of the mirror partitions that this node leads. Unknown lag, as in a pause, is left out.',
  ],
  [
    'chronik_link_lag_seconds',
    'gauge',
    'lagSeconds',
    'The longest time since a mirror partition that this node leads had everything that the source had.',
  ],
  [
    'chronik_link_accepted_gaps_total',
    'counter',
    'acceptedGaps',
    'Times that copying continued after records or tombstones that the source had deleted.',
  ],
];

/** Loads the code of links when the cluster has one, or a request needs it. */
export class ServerLinks {
  readonly families: readonly MetricFamily[];
  readonly #services: LinkServices;
  #loading: Promise<NodeLinks> | undefined;
  #links: NodeLinks | undefined;
  #stopListening = (): void => {};
  #isClosed = false;

  constructor(services: LinkServices) {
    this.#services = services;
    this.families = METRICS.map(([name, type, field, help]) => ({
      name,
      type,
      help,
      collect: () =>
        Array.from(this.#links?.totals() ?? [], ([link, totals]) => ({ labels: { link }, value: totals[field] })),
    }));
    services.calls.serve('links', async (call: Parameters<NodeLinks['answer']>[0]) =>
      (await this.#load()).answer(call),
    );
  }

  /** Resolves when the existing links are running, because they must block group members from joining. */
  async start(): Promise<void> {
    const { metadata, logger } = this.#services;
    const loadIfUsed = (): void => {
      if (metadata.configuredResources(PrivateResource.Link).length === 0) return;
      this.#load().catch((err: unknown) => logger.error({ err }, 'cannot load the code of links; restart this node'));
    };
    this.#stopListening = metadata.onChange((change) => {
      if (
        change.kind === 'replaced' ||
        (change.kind === 'configs-changed' && change.resourceType === PrivateResource.Link)
      )
        loadIfUsed();
    });
    if (metadata.configuredResources(PrivateResource.Link).length > 0) await this.#load();
  }

  async admin(): Promise<LinkAdmin> {
    return (await this.#load()).admin;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopListening();
    await this.#links?.close();
  }

  #load(): Promise<NodeLinks> {
    this.#loading ??= import('../../links/index.ts').then(({ NodeLinks }) => {
      this.#links = new NodeLinks(this.#services);
      if (!this.#isClosed) this.#links.start();
      return this.#links;
    });
    return this.#loading;
  }
}
