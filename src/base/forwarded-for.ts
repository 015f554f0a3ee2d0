import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * The user and address for whom the web process makes a change. Clients send it with their requests, for the audit. It
 * belongs to one HTTP request, whereas the clients are shared by all requests of a user.
 */
export const forwardedFor = new AsyncLocalStorage<string>();
