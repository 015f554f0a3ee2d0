import { toJson } from '../../../decoding/index.ts';
import type { SetupContents } from '../../ingest/index.ts';
import { durationMs, Options } from '../../search/index.ts';

/** These arrange Elasticsearch's indexes, and change neither what is kept nor what is found. */
const ARRANGING = ['set_priority', 'forcemerge', 'shrink', 'readonly', 'allocate', 'migrate', 'unfollow', 'freeze'];

/** Reads a lifecycle policy as a retention. Throws SearchError for an action that would not be applied. */
export function readPolicy(body: unknown): SetupContents['policy'] {
  const request = new Options(body ?? {}, 'lifecycle policy');
  const given = request.any('policy');
  const policy = new Options(given, 'policy');
  const phases = new Options(policy.any('phases') ?? {}, 'phases');
  let [retentionMs, rolloverAge] = [-1, undefined as string | undefined];
  for (const name of ['hot', 'warm', 'cold', 'frozen', 'delete']) {
    const phase = new Options(phases.any(name) ?? {}, name);
    const actions = new Options(phase.any('actions') ?? {}, `actions of the phase ${name}`);
    rolloverAge ??= new Options(actions.any('rollover') ?? {}, 'rollover').string('max_age');
    const minAge = phase.string('min_age') ?? '0';
    if (actions.any('delete') !== undefined) {
      // The age counts from the rollover.
      const age = /^0+[a-z]*$/.test(minAge) ? rolloverAge : minAge;
      if (age === undefined) throw phase.wrong('min_age', 'a time above 0');
      retentionMs = Math.ceil(durationMs(age));
    }
    actions.end(...ARRANGING);
    phase.end();
  }
  phases.end();
  policy.end('_meta');
  request.end();
  return { retentionMs, json: toJson(given) };
}
