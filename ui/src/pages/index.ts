import type { ComponentType } from 'preact';
import { access, may, needsOfPage } from '../access.ts';

export interface PageEntry {
  /** First segment of the page's URLs. */
  readonly path: string;
  readonly title: string;
  readonly load: () => Promise<{ readonly default: ComponentType }>;
}

/** The pages in the order of the navigation. */
export const pages: readonly PageEntry[] = [
  { path: 'overview', title: 'Overview', load: () => import('./overview/index.tsx') },
  { path: 'topics', title: 'Topics', load: () => import('./topics/index.tsx') },
  { path: 'groups', title: 'Groups', load: () => import('./groups.tsx') },
  { path: 'search', title: 'Search', load: () => import('./search/index.tsx') },
  { path: 'sql', title: 'SQL', load: () => import('./sql/index.tsx') },
  { path: 'queries', title: 'Saved queries', load: () => import('./queries/index.tsx') },
  { path: 'schemas', title: 'Schemas', load: () => import('./schemas/index.tsx') },
  { path: 'iceberg', title: 'Iceberg', load: () => import('./iceberg.tsx') },
  { path: 'connect', title: 'Connect', load: () => import('./connect/index.tsx') },
  { path: 'transactions', title: 'Transactions', load: () => import('./transactions.tsx') },
  { path: 'clients', title: 'Clients', load: () => import('./clients.tsx') },
  { path: 'nodes', title: 'Nodes', load: () => import('./nodes/index.tsx') },
  { path: 'links', title: 'Links', load: () => import('./links/index.tsx') },
  { path: 'access', title: 'Access', load: () => import('./access/index.tsx') },
  { path: 'audit', title: 'Audit', load: () => import('./audit.tsx') },
  { path: 'settings', title: 'Settings', load: () => import('./settings/index.tsx') },
];

/** The pages that the navigation offers to this user. */
export function offeredPages(): readonly PageEntry[] {
  return pages.filter(
    ({ path }) =>
      may(needsOfPage(path)) &&
      (path !== 'connect' || access.value?.hasConnect === true) &&
      (path !== 'iceberg' || access.value?.hasObjectStore === true),
  );
}
