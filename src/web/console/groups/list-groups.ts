import type { WebServices } from '../../api/index.ts';
import { cutList, type ListQuery, type SortColumns } from '../list.ts';
import type { ClusterSnapshot, ClusterSnapshots } from '../snapshot/index.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { LagTrends } from './lag-trends.ts';
import { type ListProblem, ListProblems } from './list-problems.ts';
import { type GroupSummary, summaryOf } from './summaries.ts';

export interface GroupsQuery extends ListQuery {
  readonly state?: string;
  readonly type?: string;
  readonly topic?: string;
  /** Lists only groups with an urgent problem. */
  readonly problems: boolean;
}

type ListedGroup = GroupSummary & ListProblem;

/** Maximum topic names in a row of the list; the group's page has all. */
const TOPICS_MAX = 3;

/** Filters, sorts and pages the group list, from figures shared between requests. */
export class GroupList {
  readonly #snapshots: ClusterSnapshots;
  readonly #problems: ListProblems;
  readonly #trends = new LagTrends();
  readonly #summaries = new WeakMap<ClusterSnapshot, Promise<readonly ListedGroup[]>>();

  constructor(services: WebServices) {
    this.#snapshots = snapshotsOf(services);
    this.#problems = new ListProblems(services);
  }

  async page(query: GroupsQuery) {
    const snapshot = await this.#snapshots.latest();
    const all = await this.#summariesOf(snapshot);
    const chosen = all.filter(
      (group) =>
        (query.state === undefined || group.state === query.state) &&
        (query.type === undefined || group.type === query.type) &&
        (query.topic === undefined || group.topics.includes(query.topic)) &&
        (!query.problems || group.isUrgent),
    );
    const { total, offset, items } = cutList(
      chosen,
      { ...query, sort: query.sort ?? '-problem' },
      // The filter also matches topic names.
      ({ group, topics }) => [group, ...topics].join(' '),
      this.#columns,
    );
    return {
      total,
      offset,
      takenMs: snapshot.takenMs,
      /** Why the list and its counts are incomplete; empty if they are complete. */
      warnings: snapshot.groupsGap === undefined ? [] : [snapshot.groupsGap],
      states: [...new Set(all.map(({ state }) => state))].sort(),
      problems: all.filter(({ isUrgent }) => isUrgent).length,
      /** Active groups that were not examined; they may have a problem too. */
      unchecked: all.filter(({ isChecked }) => !isChecked).length,
      groups: items.map((each) => {
        const { topics, committed: _, isChecked: __, ...group } = each;
        return {
          ...group,
          topics: topics.slice(0, TOPICS_MAX),
          topicCount: topics.length,
          lagPerSecond: this.#trends.perSecond(each),
          lags: this.#trends.lagsOf(group.group),
        };
      }),
    };
  }

  readonly #columns: SortColumns<ListedGroup> = {
    group: ({ group }) => group,
    type: ({ type }) => type,
    state: ({ state }) => state,
    members: ({ members }) => members,
    topics: ({ topics }) => topics.length,
    lag: ({ lag }) => lag,
    trend: (group) => this.#trends.perSecond(group),
    coordinator: ({ coordinator }) => coordinator,
    // Urgent problems, urgent warnings, then the others; each by their lag.
    problem: ({ isUrgent, problemTone, lag }) =>
      (isUrgent ? Number.MAX_SAFE_INTEGER / (problemTone === 'bad' ? 2 : 4) : 0) + (lag ?? 0),
  };

  #summariesOf(snapshot: ClusterSnapshot): Promise<readonly ListedGroup[]> {
    let summaries = this.#summaries.get(snapshot);
    if (summaries === undefined) {
      const all = [...snapshot.groups.values()].map(summaryOf);
      this.#trends.note(snapshot.takenMs, all);
      summaries = this.#problems
        .of(snapshot)
        .then((problems) => all.map((each, at) => ({ ...each, ...problems[at]! })));
      this.#summaries.set(snapshot, summaries);
    }
    return summaries;
  }
}

const createList = (services: WebServices): GroupList => new GroupList(services);

export function groupListOf(services: WebServices): GroupList {
  return services.own.get(createList);
}
