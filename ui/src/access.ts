import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { type Place, place } from './navigation.ts';
import { request, withQuery } from './request.ts';

type Operation = 'Read' | 'Write' | 'Create' | 'Delete' | 'Alter' | 'Describe' | 'DescribeConfigs' | 'AlterConfigs';
/** `topic` and `group` are those in the URL; `schemas` is the schema registry's topic. */
type Scope = 'cluster' | 'schemas' | 'topic' | 'group' | 'any topic' | 'any group' | 'any transactional id';
export type Permission = `${Operation} ${Scope}`;
/** The required permissions; the user needs all of them. */
export type Needs = Permission | readonly Permission[];

interface Access {
  /** False if `console.changes` refuses changes, whatever the ACLs say. */
  readonly mayChange: boolean;
  /** Why changes are refused. */
  readonly reason?: string;
  /** Undefined without authentication, when everything is allowed. */
  readonly permissions?: Readonly<Partial<Record<Scope, readonly Operation[]>>>;
  /** The start of the `chronik acl add` command for this user. */
  readonly grant?: string;
  readonly schemasTopic?: string;
  readonly hasConnect?: boolean;
  readonly hasObjectStore?: boolean;
}

/** The user's permissions; undefined until the server has responded. `path` is the request that they came from. */
export const access = signal<(Access & { readonly path: string }) | undefined>(undefined);

/** The topic or group that a view is about. */
export function resourcesOf({ path: [page, name], query }: Place): { topic?: string; group?: string } {
  const [kind, named] = page === 'settings' ? [`${query.get('type')}s`, query.get('name')] : [page, name];
  if (!named) return {};
  return kind === 'topics' ? { topic: named } : kind === 'groups' ? { group: named } : {};
}

/**
 * Reloads the permissions with each page, because ACLs change. Returns whether those for the current view are known.
 */
export function useAccess(): boolean {
  const path = withQuery('_api/access', resourcesOf(place.value));
  useEffect(() => {
    const controller = new AbortController();
    request<Access>(path, { signal: controller.signal }).then(
      (answer) => (access.value = { ...answer, path }),
      () => {
        // The page itself reports an unreachable server.
        if (!controller.signal.aborted) access.value = { mayChange: true, path };
      },
    );
    return () => controller.abort();
  }, [path, place.value.path[0]]);
  const known = access.value;
  return known !== undefined && (known.permissions === undefined || known.path === path);
}

export function partsOf(permission: Permission): readonly [Operation, Scope] {
  const at = permission.indexOf(' ');
  return [permission.slice(0, at) as Operation, permission.slice(at + 1) as Scope];
}

/** The first required permission that the user lacks. */
export function lacking(needs: Needs = []): Permission | undefined {
  const permissions = access.value?.permissions;
  if (permissions === undefined) return undefined;
  return [needs].flat().find((each) => {
    const [operation, scope] = partsOf(each);
    return permissions[scope]?.includes(operation) !== true;
  });
}

/** Whether the user has these permissions, for reading. */
export function may(needs: Needs | undefined): boolean {
  return lacking(needs) === undefined;
}

/** Like `may`, but also false if the console refuses changes. Undefined `needs` means that nothing is changed. */
export function mayChange(needs: Needs | undefined): boolean {
  return needs === undefined || (access.value?.mayChange !== false && may(needs));
}

/** A page that is not listed is for operators, so that a new page is not offered to users whom it would refuse. */
const PAGE_NEEDS: Readonly<Record<string, Needs>> = {
  // The fallback page, open to every user.
  topics: [],
  groups: 'Describe any group',
  search: 'Read any topic',
  sql: 'Describe any topic',
  queries: 'Read any topic',
  schemas: 'Read schemas',
  iceberg: 'Read any topic',
  connect: 'DescribeConfigs cluster',
  transactions: 'Describe any transactional id',
  audit: 'Alter cluster',
  settings: ['Describe cluster', 'DescribeConfigs cluster'],
};

export function needsOfPage(page: string): Needs {
  return Object.hasOwn(PAGE_NEEDS, page) ? PAGE_NEEDS[page]! : 'Describe cluster';
}

/** Returns the URL, or undefined if its page would refuse the user. Links are then shown as plain text. */
export function ifAllowed(address: string | undefined): string | undefined {
  const page = /^#\/([^/?]+)/.exec(address ?? '')?.[1];
  return page === undefined || may(needsOfPage(page)) ? address : undefined;
}
