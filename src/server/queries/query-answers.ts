import type { NodeRequests } from '../../api/index.ts';
import { type Clock, HttpError } from '../../base/index.ts';
import { ApiError, type Controller, type Metadata } from '../../metadata/index.ts';
import type { SavedQuery } from '../../saved-queries/index.ts';
import type { RemoteUser, SavedQueryQuestions } from '../../web/api/index.ts';
import type { ClusterQuestions } from '../web/cluster-questions.ts';
import type { WebAnswers } from '../web/process.ts';
import type { SessionAnswers } from '../web/sessions.ts';
import { type AccessSources, QueryAccess } from './query-access.ts';
import { noticeKey } from './query-store.ts';
import type { RunCommits } from './run-commits.ts';
import type { RunnerChoice } from './runner-choice.ts';

export type QueryAnswers = Pick<WebAnswers, keyof SavedQueryQuestions>;

interface QueryService {
  readonly answers: QueryAnswers & SessionAnswers;
  /** Offers this node for running the schedules. `wake` starts its web process. */
  watch(wake: () => void): void;
  close(): Promise<void>;
}

interface Sources extends AccessSources {
  readonly nodeId: number;
  readonly runner: RunnerChoice;
  readonly metadata: Metadata;
  readonly controller: Pick<Controller, 'catchUp'>;
  readonly nodes: Pick<ClusterQuestions, 'ask'>;
  readonly requests: NodeRequests;
  readonly clock: Clock;
  readonly consoleUrl: () => string;
}

/** The node's part of saved queries. `sessions` are extended, because schedules follow the logins of their owners. */
export function queryAnswers(sources: Sources, sessions: SessionAnswers): QueryService {
  const { runner, nodes } = sources;
  const { store } = runner;
  const access = new QueryAccess(store, sources);
  let opening: Promise<RunCommits> | undefined;
  // Only the runner needs the code of a client.
  const commits = (): Promise<RunCommits> => {
    opening ??= Promise.all([import('./run-commits.ts'), import('../../client/index.ts')]).then(
      ([{ RunCommits }, { nodeClient }]) => new RunCommits(store, nodeClient(sources)),
    );
    return opening;
  };
  const visible = (user: RemoteUser | undefined, name: string | null): SavedQuery[] =>
    (name === null ? store.all() : [store.get(name) ?? []].flat()).filter((query) => access.maySee(user, query));
  const answers: QueryAnswers & SessionAnswers = {
    ...sessions,
    async openSession(user) {
      const secret = await sessions.openSession(user);
      if (user.method === 'oidc') await access.updateExternal(user.name, { groups: user.groups });
      return secret;
    },
    async endSessionsOf(name) {
      await access.updateExternal(name, { isRevoked: true });
      return sessions.endSessionsOf(name);
    },
    savedQueries: ({ user, name }) =>
      visible(user, name).map((query) => ({ ...query, mayChange: access.mayChange(user, query) })),
    savedViews: ({ user }) =>
      visible(user, null).flatMap(({ name, definition: { sql } }) => (sql === undefined ? [] : [[name, sql] as const])),
    ...changeAnswers(sources, access),
    async runReports() {
      const { runnerId: nodeId } = runner;
      const reports = nodeId === undefined ? undefined : (await nodes.ask(nodeId, 'runReports', null))?.answer;
      return reports ? { nodeId: nodeId!, reports } : null;
    },
    schedules(changed) {
      const entries = runner.work(changed);
      return entries === undefined ? null : { entries, consoleUrl: sources.consoleUrl() };
    },
    async beginRun(name) {
      await (await commits()).settle(name);
      return store.get(name) ?? null;
    },
    ownerSession(name) {
      const query = store.existing(name);
      access.checkRights(query);
      return access.sessionOf(query.owner);
    },
    async commitRun(commit) {
      const { owner, definition } = store.existing(commit.name);
      // The node writes the records, so no broker checks the owner.
      if (definition.into !== undefined && commit.output !== undefined)
        access.checkRights({ owner, definition, reads: null });
      return (await commits()).commit(commit);
    },
    async notifications(name) {
      // A node that is cut off must not repeat what its successor has resolved.
      await sources.controller.catchUp();
      return store.get(name) ?? { name, definition: {}, progress: { serial: 0 }, notices: store.noticesOf(name) };
    },
    async noticeDelivered({ name, ...notice }) {
      await store.values.put(name, [[noticeKey(notice), null]]);
      return null;
    },
  };
  let forget: (() => void) | undefined;
  const isRunning = async (id: number) => (await nodes.ask(id, 'runsSchedules', null))?.answer === true;
  return {
    answers,
    watch(wake) {
      forget = runner.watch({ wake, isRunning });
    },
    async close() {
      forget?.();
      (await opening)?.close();
    },
  };
}

function changeAnswers(
  { runner: { store }, controller }: Sources,
  access: QueryAccess,
): Pick<QueryAnswers, 'saveQuery' | 'deleteQuery' | 'muteQuery'> {
  const changing = async (name: string, user: RemoteUser | undefined, change: () => Promise<void>) => {
    try {
      await controller.catchUp();
      const old = store.get(name);
      if (old !== undefined && !access.mayChange(user, old))
        throw new HttpError(403, `${name} belongs to another user: changing it needs Alter on the cluster`);
      await change();
      return null;
    } catch (error) {
      throw error instanceof ApiError ? new HttpError(503, `${name} cannot be changed now: ${error.message}`) : error;
    }
  };
  return {
    saveQuery: ({ name, user, definition, reads, owner: named, progress, validateOnly }) =>
      changing(name, user, async () => {
        const owner = access.ownerFor(user, named);
        if (definition.every !== undefined) access.checkRights({ owner, reads, definition });
        if (!validateOnly) await store.save(name, { definition, owner }, { reads, ...(progress && { progress }) });
      }),
    deleteQuery: ({ name, user }) => changing(name, user, () => store.delete(store.existing(name).name)),
    muteQuery: ({ name, user, untilMs }) =>
      changing(name, user, () => store.change(store.existing(name).name, [['mute', untilMs]])),
  };
}
