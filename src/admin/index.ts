export { AdminClient, AdminError } from './client.ts';
export { clusterFacts } from './cluster-facts.ts';
export { type AdminServer, type AdminServerDependencies, type ClusterOperations, createAdminServer } from './server.ts';
