import type { Finding } from './findings.ts';

/** Topic settings by name. */
type Settings = Readonly<Record<string, string>>;

/** The defaults of {@link RETENTION_SETTINGS} in a cluster. One that is absent is unknown, or differs between nodes. */
export type RetentionDefaults = Settings;

const POLICY = 'cleanup.policy';
const LIMITS = ['retention.ms', 'retention.bytes'];
export const COMPACTION_DELAYS = ['min.compaction.lag.ms', 'delete.retention.ms'];
const UNLIMITED = '-1';
const DAY_MS = 86_400_000;

/** The topic settings that decide which records are deleted. */
export const RETENTION_SETTINGS: readonly string[] = [POLICY, ...LIMITS, ...COMPACTION_DELAYS];

/** Settings that a restored topic gets in addition to its own. */
export interface KeptRetention {
  /** Former defaults. */
  readonly known: Settings;
  /** Values that delete nothing, in place of former defaults that are unknown. */
  readonly unknown: Settings;
}

/**
 * Returns the settings that a restored topic needs so that the `present` defaults delete nothing that the `former` ones
 * kept. Present limits that keep more stay in force. `sizeBytes`: the size of the largest partition.
 */
export function keptRetention(
  own: Settings,
  former: RetentionDefaults,
  present: RetentionDefaults,
  sizeBytes = Number.POSITIVE_INFINITY,
): KeptRetention {
  const known: Record<string, string> = {};
  const unknown: Record<string, string> = {};
  const policy = own[POLICY] ?? former[POLICY];
  const inForce = [
    ...(policy === undefined || policy.includes('delete') ? LIMITS : []),
    ...(policy?.includes('compact') === true ? COMPACTION_DELAYS.filter((name) => name in former) : []),
  ];
  for (const name of inForce) {
    const value = former[name] ?? UNLIMITED;
    if (!(name in own) && extentOf(present[name]) < extentOf(value)) (name in former ? known : unknown)[name] = value;
  }
  if (policy === undefined) {
    // The former policy may have ignored the limits. An empty policy neither deletes nor compacts.
    const all = { ...present, ...known, ...unknown, ...own };
    const isLimited = Number.isFinite(extentOf(all['retention.ms'])) || extentOf(all['retention.bytes']) < sizeBytes;
    if (isLimited || present[POLICY]?.includes('compact') !== false) unknown[POLICY] = '';
  } else if (!(POLICY in own) && policy !== present[POLICY]) known[POLICY] = policy;
  return { known, unknown };
}

/**
 * The settings of a manifest without those that delete records: a cluster does not rewrite it when they change.
 * `isBackup`: each run of a backup saves the policy that the topic has then.
 */
export function withoutOutdated(settings: Settings, isBackup: boolean): Settings {
  const deletes = ([name, value]: [string, string]): boolean =>
    name === POLICY ? !isBackup && value.includes('compact') : LIMITS.includes(name) && Number(value) >= 0;
  return Object.fromEntries(Object.entries(settings).filter((each) => !deletes(each)));
}

/** A sentence for the user if {@link withoutOutdated} leaves out the policy. */
export function outdatedPolicyNotes(topic: string, settings: Settings, isBackup: boolean): string[] {
  if (settings[POLICY] === withoutOutdated(settings, isBackup)[POLICY]) return [];
  const setting = `${POLICY}=${settings[POLICY]}`;
  return [
    `${topic} had ${setting} at its last upload. That may be outdated, and is not restored. If it is right, run "chronik config set topic:${topic} ${setting}" before producers continue.`,
  ];
}

/** Whether records of this age have less than a day left, and less than half of their retention. */
export function expiresSoon(ageMs: number, retentionMs: number): boolean {
  return retentionMs >= 0 && retentionMs - ageMs < Math.min(DAY_MS, retentionMs / 2);
}

/** The retention that keeps restored records of this age as long as new ones, and at least for a day. */
export function prolongedMs(ageMs: number, retentionMs: number): number {
  return ageMs + Math.max(retentionMs, DAY_MS);
}

/** Whether a setting that changes from `present` to `value` is a limit or delay that is lowered. */
export function lowersLimit(name: string, value: string, present: string | undefined): boolean {
  return name !== POLICY && extentOf(value) < extentOf(present);
}

/** How much a limit keeps. An unknown one may keep nothing. */
function extentOf(limit: string | undefined): number {
  if (limit === undefined) return -1;
  return Number(limit) < 0 ? Number.POSITIVE_INFINITY : Number(limit);
}

/** Notes for the user about what topics have got. Topics with the same settings share one. */
export function retentionNotes(topics: readonly (readonly [name: string, KeptRetention])[]): Finding[] {
  const notes = (kind: keyof KeptRetention, reason: string): Finding[] => {
    const changed = topics.filter(([, kept]) => Object.keys(kept[kind]).length > 0);
    return [...Map.groupBy(changed, ([, kept]) => JSON.stringify(kept[kind])).values()].map((group) => {
      const settings = Object.entries(group[0]![1][kind]);
      const names = group.map(([name]) => name);
      const set = settings.map(([name, value]) => `${name}=${value || '""'}`).join(' and ');
      const reset = settings.map(([name]) => `${name}=`).join(' ');
      const [verb, topic] = names.length === 1 ? ['gets', names[0]] : ['get', 'NAME'];
      const text = `${names.join(', ')} ${verb} ${set}${reason}. "chronik config set topic:${topic} ${reset}" applies the defaults of this cluster instead.`;
      return { severity: 'note', text, kind: kind === 'known' ? 'former defaults kept' : undefined };
    });
  };
  return [
    ...notes('known', ', as by the former defaults of the servers'),
    ...notes(
      'unknown',
      ', since the former defaults of the servers are not known. This keeps the records, so storage may grow',
    ),
  ];
}
