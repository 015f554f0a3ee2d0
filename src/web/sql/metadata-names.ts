/** The tables about the cluster, in the schema `chronik`. */
export const METADATA_TABLES = ['topics', 'partitions', 'nodes', 'groups', 'members', 'lag', 'settings'] as const;
