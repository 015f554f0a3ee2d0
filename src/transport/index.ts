export { type Budgets, chargeOf, type SendBudget } from './budget.ts';
export { createEncryptedNetwork } from './encrypted-network.ts';
export { readsLater } from './frame-payloads.ts';
export { isOtherCluster } from './handshake.ts';
export { defaultLimits, type TransportLimits } from './limits.ts';
export { transportFamilies } from './metric-families.ts';
export { type RpcCounters, type RpcStatus, type RpcType, TransportMetrics } from './metrics.ts';
export { createNodeNetwork } from './node-network.ts';
export { Health } from './ping.ts';
export { RpcError, type RpcErrorCode } from './rpc-error.ts';
export { createTransport } from './transport.ts';
export type {
  CallHandler,
  GroupId,
  MessageHandler,
  NodeIdentity,
  PeerAddress,
  PeerEvent,
  PeerState,
  PeerStatus,
  Transport,
  TransportOptions,
} from './types.ts';
