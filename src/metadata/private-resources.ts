/**
 * The server's own data is stored in the metadata like the settings of resources of these types, so every release keeps
 * it. No Kafka request can name them: Kafka has no type 0, and its types fit into a signed byte. Never reuse a number.
 */
export const PrivateResource = {
  /** Two resources: the token that tells a cluster from its copies, and the id of its object store. */
  StoreToken: 0,
  /** By resource pattern; each key is an ACL. */
  Acl: 1001,
  /** By user; a credential for each SCRAM mechanism. */
  User: 1002,
  /** By quota entity; a value for each quota. */
  ClientQuota: 1003,
  /** By token id. */
  DelegationToken: 1004,
  /** By link; its definition, and the state of its topics and groups. */
  Link: 1005,
  /** By session id. */
  ConsoleSession: 1006,
  /** By node id; for each partition, the former data folder that it waits for. */
  FormerFolder: 1019,
  /** By kind of change; a value for each entry. */
  Audit: 1020,
  /** By topic id; a key for each partition whose replicas a user has chosen. */
  PlacedByHand: 1021,
  /** By topic id; for each partition, the replication factor that it should get back. */
  WantedFactor: 1022,
  /** By table id; the pointer to the table's current metadata. */
  IcebergTable: 1023,
  /** By topic id; marks a restored topic that was deleted, so that no restore uses its id again. */
  DeletedRestore: 1024,
  /** What a cluster restore has reserved and replaced; in a snapshot, also the names of the secret settings. */
  Restore: 1025,
  /** One resource; a key for each template, ingest pipeline and lifecycle policy. */
  ShipperSetup: 1030,
  /** By name: the definition and the progress of a saved query. One more resource names the node that runs them. */
  SavedQuery: 1031,
} as const;
export type PrivateResource = (typeof PrivateResource)[keyof typeof PrivateResource];
