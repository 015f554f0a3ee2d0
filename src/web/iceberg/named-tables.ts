import { HttpError } from '../../base/index.ts';
import type { IcebergTable, WebServices } from '../api/index.ts';

export const NAMESPACE = 'chronik';
/** Ends the name of a table whose topic name belongs to a newer one. */
const SUFFIX = /__[\da-f]{8}$/;

export interface NamedTable extends IcebergTable {
  readonly name: string;
}

/** Names the tables. Of those with one topic name, the newest has that name, and the others add part of their UUID. */
export function withNames(tables: readonly IcebergTable[]): NamedTable[] {
  const byTopic = Map.groupBy(tables, ({ topic }) => topic);
  return [...byTopic.values()]
    .flatMap((same) =>
      same
        .sort((a, b) => Number(b.hasTopic) - Number(a.hasTopic) || b.pointer!.createdMs - a.pointer!.createdMs)
        .map((table, at) => {
          if (at === 0) return { ...table, name: table.topic };
          const { uuid } = table.pointer!;
          const name = `${table.topic}__${uuid.slice(0, 8)}`;
          return { ...table, name: byTopic.has(name) ? `${table.topic}__${uuid}` : name };
        }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The tables whose topic name the user may read. Their metadata has values of the records. */
export async function readableTables(services: WebServices): Promise<NamedTable[]> {
  const tables = await allTables(services);
  const { operations } = await services.node.ask(
    'permissions',
    tables.map(({ topic }) => ['Topic', topic] as const),
  );
  return tables.filter((_, at) => operations[at]!.includes('Read'));
}

/** Throws HttpError with 403 if the user lacks the permission, whether or not the table exists. */
export async function findTable(
  services: WebServices,
  name: string,
  operation: 'Read' | 'Delete',
): Promise<NamedTable | undefined> {
  const table = (await allTables(services)).find((each) => each.name === name);
  const topic = table?.topic ?? name.replace(SUFFIX, '');
  const { principal, operations } = await services.node.ask('permissions', [['Topic', topic]]);
  if (!operations[0]!.includes(operation))
    throw new HttpError(403, `${principal} may not do this: it needs ${operation} on the topic ${topic}`);
  return table;
}

export async function hasTable(services: WebServices, name: string): Promise<boolean> {
  return (await allTables(services)).some((each) => each.name === name);
}

async function allTables({ host }: WebServices): Promise<NamedTable[]> {
  return withNames(await host.ownNode.ask('icebergTables', 'all'));
}
