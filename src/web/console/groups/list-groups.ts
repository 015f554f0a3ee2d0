import type { WebServices } from '../../api/index.ts';
import { cutList, type ListQuery, type SortColumns } from '../list.ts';
import type { ClusterSnapshot, ClusterSnapshots } from '../snapshot/index.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { LagTrends } from './lag-trends.ts';
import { type ListProblem, problemOf } from './list-problems.ts';
import { Memberships } from './memberships.ts';
import { Stalls } from './stalls.ts';
import { type GroupSummary, summariesOf } from './summaries.ts';

export interface GroupsQuery extends ListQuery {
  readonly state?: string;
  readonly type?: string;
  readonly topic?: string;
  /** Only those with an urgent problem. */
  readonly problems: boolean;
}

type ListedGroup = GroupSummary & ListProblem;

/** Names in a row of the list; the group's page has all. */
const TOPICS_MAX = 3;

/** The list of groups: filtered, sorted and cut here, from figures that everyone who looks at it shares. */
export class GroupList {
  readonly #snapshots: ClusterSnapshots;
  readonly #memberships: Memberships;
  readonly #stalls: Stalls;
  readonly #trends = new LagTrends();
  readonly #summaries = new WeakMap<ClusterSnapshot, Promise<readonly ListedGroup[]>>();

  constructor(services: WebServices) {
    this.#snapshots = snapshotsOf(services);
    this.#memberships = new Memberships(services.kafka);
    this.#stalls = new Stalls(services);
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
      // Found by their topics as well.
      ({ group, topics }) => [group, ...topics].join(' '),
      this.#columns,
    );
    return {
      total,
      offset,
      takenMs: snapshot.takenMs,
      states: [...new Set(all.map(({ state }) => state))].sort(),
      problems: all.filter(({ isUrgent }) => isUrgent).length,
      groups: items.map(({ topics, committed: _, orphan: __, ...group }) => ({
        ...group,
        topics: topics.slice(0, TOPICS_MAX),
        topicCount: topics.length,
        lagPerSecond: this.#trends.perSecond(group.group),
        lags: this.#trends.lagsOf(group.group),
      })),
    };
  }

  /** Which groups the clients belong to. */
  async members() {
    return this.#memberships.of(await this.#snapshots.latest());
  }

  readonly #columns: SortColumns<ListedGroup> = {
    group: ({ group }) => group,
    type: ({ type }) => type,
    state: ({ state }) => state,
    members: ({ members }) => members,
    topics: ({ topics }) => topics.length,
    lag: ({ lag }) => lag,
    trend: ({ group }) => this.#trends.perSecond(group),
    coordinator: ({ coordinator }) => coordinator,
    // The others follow by their lag.
    problem: ({ isUrgent, lag }) => (isUrgent ? Number.MAX_SAFE_INTEGER / 2 : 0) + (lag ?? 0),
  };

  #summariesOf(snapshot: ClusterSnapshot): Promise<readonly ListedGroup[]> {
    let summaries = this.#summaries.get(snapshot);
    if (summaries === undefined) {
      summaries = this.#memberships.of(snapshot).then(async (described) => {
        const stalls = await this.#stalls.of(snapshot, described);
        const all = summariesOf(snapshot, described);
        this.#trends.note(snapshot.takenMs, all);
        return all.map((each) => ({
          ...each,
          ...problemOf(each, this.#trends, snapshot.takenMs, stalls.get(each.group)),
        }));
      });
      this.#summaries.set(snapshot, summaries);
    }
    return summaries;
  }
}

const createList = (services: WebServices): GroupList => new GroupList(services);

export function groupListOf(services: WebServices): GroupList {
  return services.own.get(createList);
}
