import { Limiter } from '../../../base/index.ts';
import { diagnoseGroup, type Finding, findingsAtAGlance, LagHistory, LEFT_MS_MAX } from '../../../diagnosis/index.ts';
import { totalLagOf } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import type { ClusterSnapshot, GroupSnapshot } from '../snapshot/index.ts';
import { deadLettersOf, sourcesOf } from './sources.ts';

/** Maximum number of groups that get a full diagnosis: active ones first, then those with the most lag. */
const GROUPS_MAX = 200;
const AT_ONCE = 16;
/** The findings of a group are reused for this long, unless its state changes. */
const KEPT_MS = 10_000;
/** The rules need only the last minute of samples. */
const HISTORY_MS = 120_000;

/** A summary of a group's first finding, for the list. */
export interface ListProblem {
  readonly problem: string | null;
  readonly problemKind: Finding['kind'] | null;
  readonly problemTone: Finding['tone'] | null;
  /** Whether the finding is urgent, or red on the group's page. */
  readonly isUrgent: boolean;
  /**
   * False for an active group with lag that was judged by state and offsets alone: beyond the limit, or after an error.
   */
  readonly isChecked: boolean;
}

interface Examined {
  readonly ms: number;
  readonly state: string;
  /** Undefined after an error. */
  readonly findings: Promise<readonly Finding[] | undefined>;
}

/** Applies the rules of `diagnosis/` to all groups of a snapshot. */
export class ListProblems {
  readonly #services: WebServices;
  readonly #history = new LagHistory({ keptMs: HISTORY_MS });
  readonly #limiter = new Limiter(AT_ONCE);
  #examined = new Map<string, Examined>();

  constructor(services: WebServices) {
    this.#services = services;
  }

  /** In the order of the snapshot's groups. */
  async of({ groups, takenMs }: ClusterSnapshot): Promise<ListProblem[]> {
    const recently = { group: null, afterMs: takenMs - LEFT_MS_MAX };
    const emptied = new Map(await this.#services.host.ownNode.ask('emptiedGroups', recently));
    const suspects = [...groups.values()]
      .map((group) => ({
        group,
        isActive: group.description.members.length > 0 || emptied.has(group.id),
        mayLag: group.partitions.some(({ lag }) => lag !== 0),
        lag: totalLagOf(group.partitions) ?? 0,
      }))
      // Without lag, consumers can still restart again and again, and a share group can have dead letters.
      .filter(({ group, isActive, mayLag }) => isActive || mayLag || group.description.type === 'share')
      .sort((a, b) => Number(b.isActive) - Number(a.isActive) || b.lag - a.lag);
    const examined = new Map(
      suspects.slice(0, GROUPS_MAX).map(({ group }) => [group.id, this.#examine(group, takenMs)]),
    );
    for (const id of this.#examined.keys()) if (!examined.has(id)) this.#history.forget(id);
    this.#examined = examined;
    const needsCheck = new Set(suspects.filter(({ isActive, mayLag }) => isActive && mayLag).map(({ group }) => group));
    return Promise.all(
      [...groups.values()].map(async (group) => {
        const found = await examined.get(group.id)?.findings;
        const findings = found ?? findingsAtAGlance(group.id, { ...group, takenMs }, emptied.get(group.id));
        const urgent = findings.find(({ isUrgent, tone }) => isUrgent === true || tone === 'bad');
        const first = urgent ?? findings.find(({ summary }) => summary !== undefined);
        return {
          problem: first?.summary ?? null,
          problemKind: first?.kind ?? null,
          problemTone: first?.tone ?? null,
          isUrgent: urgent !== undefined,
          isChecked: found !== undefined || !needsCheck.has(group),
        };
      }),
    );
  }

  #examine(group: GroupSnapshot, ms: number): Examined {
    const { id, description, partitions } = group;
    const state = `${description.state} ${description.members.length} ${totalLagOf(partitions) === 0}`;
    const known = this.#examined.get(id);
    if (known?.state === state && ms - known.ms <= KEPT_MS) return known;
    const services = this.#services;
    const memory = { history: this.#history, deadLetters: deadLettersOf(services) };
    const diagnosis = this.#limiter.run(() =>
      diagnoseGroup(services.kafka, id, { takenMs: ms, description, partitions }, sourcesOf(services, id), memory),
    );
    return { ms, state, findings: diagnosis.then(({ findings }) => findings).catch(() => undefined) };
  }
}
