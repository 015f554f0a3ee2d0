import { DeadLetterCounts, type GroupSources } from '../../../diagnosis/index.ts';
import type { ShareDeliveries, WebServices } from '../../api/index.ts';

/** What the nodes know about a group. Where they do not respond, the console's own samples have to do. */
export function sourcesOf({ node }: WebServices, group: string): GroupSources<ShareDeliveries> {
  return {
    commitTimes: () => node.ask('commitTimes', group).catch(() => []),
    lagSamples: () => node.ask('lagSamples', group).catch(() => []),
    deliveries: () => node.ask('shareDeliveries', group).catch(() => []),
    joins: () => node.ask('groupJoins', group).catch(() => []),
  };
}

const createCounts = ({ kafka }: WebServices): DeadLetterCounts => new DeadLetterCounts(kafka);

export function deadLettersOf(services: WebServices): DeadLetterCounts {
  return services.own.get(createCounts);
}
