import { AsyncLocalStorage } from 'node:async_hooks';
import {
  AUDIT_KINDS,
  type AuditActor,
  type AuditChange,
  type AuditEntry,
  type AuditKind,
  type AuditPage,
  type AuditQuery,
  type AuditValue,
  auditValuesText,
} from '../api/index.ts';
import { type Clock, type Logger, sleep, succeedsWithin } from '../base/index.ts';
import {
  type Controller,
  type MetadataEvent,
  type MetadataView,
  PrivateResource,
  PrivateStore,
} from '../metadata/index.ts';
import { TOKEN_PREFIX } from './settings.ts';

/** Characters kept of each kind, and again of delegation tokens; about 1,500 entries. All nodes have them in memory. */
const KIND_LENGTH_MAX = 512 * 1024;
/** Characters in one write to the metadata. */
const BATCH_LENGTH_MAX = 64 * 1024;
/** Characters that wait while the metadata cannot be written. Further entries are only logged. */
const PENDING_LENGTH_MAX = 8 * 1024 * 1024;
/** A change with more values continues in further entries. */
const VALUES_LENGTH_MAX = 8 * 1024;
const TEXT_LENGTH_MAX = 1_000;
/** How long a response waits for its entries to be stored. */
const STORE_MS_MAX = 1_000;
const CATCH_UP_MS_MAX = 2_000;
const RETRY_MS = 1_000;

interface Services {
  readonly nodeId: number;
  readonly metadata: Pick<MetadataView, 'dynamicConfigs' | 'configuredResources'>;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Pending {
  readonly id: string;
  readonly kind: AuditKind;
  readonly text: string;
  readonly stored: PromiseWithResolvers<void>;
}

interface Scope {
  readonly actor: AuditActor;
  /** Timers that a request has started keep its scope, but what they do later is not the client's change. */
  isOpen: boolean;
  hasEntries: boolean;
}

/** Who changed what: logs each entry, and stores it in the cluster's metadata. See docs/audit.md. */
export class AuditLog {
  readonly #store: PrivateStore<string>;
  readonly #services: Services;
  readonly #scopes = new AsyncLocalStorage<Scope>();
  readonly #pending: Pending[] = [];
  #pendingLength = 0;
  #sequence = 0;
  #isWriting = false;
  #isClosed = false;

  constructor(services: Services) {
    this.#services = services;
    this.#store = PrivateStore.ofText(PrivateResource.Audit, services);
  }

  close(): void {
    this.#isClosed = true;
    for (const { stored } of this.#pending) stored.resolve();
  }

  /** Attributes the changes that `work` makes to `actor`. A promise as its result also waits for their entries. */
  actAs(actor: AuditActor, work: () => unknown): unknown {
    const scope: Scope = { actor, isOpen: true, hasEntries: false };
    const result = this.#scopes.run(scope, work);
    if (!(result instanceof Promise)) {
      scope.isOpen = false;
      return result;
    }
    return result.finally(() => {
      scope.isOpen = false;
      return scope.hasEntries ? this.stored() : undefined;
    });
  }

  /** The client whose request is being handled, or else this node. */
  get actor(): AuditActor {
    const scope = this.#scopes.getStore();
    return scope?.isOpen === true ? scope.actor : this.ownActor;
  }

  get ownActor(): AuditActor {
    return nodeActor(this.#services.nodeId);
  }

  /** The values must not contain secrets. */
  record(change: AuditChange, actor: AuditActor = this.actor): void {
    const { nodeId, clock, logger } = this.#services;
    const timeMs = clock.wallMs();
    const facts = {
      timeMs,
      nodeId,
      principal: shortened(actor.principal),
      host: actor.host,
      via: actor.via,
      clientId: actor.clientId && shortened(actor.clientId),
      forwardedFor: actor.forwardedFor && shortened(actor.forwardedFor),
      kind: change.kind,
      name: shortened(change.name),
      action: shortened(change.action),
      ...(change.isUncertain === true ? { isUncertain: true } : {}),
    };
    for (const values of inParts(change.values)) {
      const id = entryId(timeMs, nodeId, this.#sequence++);
      const entry: AuditEntry = { id, ...facts, values };
      logger.info({ auditId: id, principal: entry.principal, host: entry.host, via: entry.via }, lineOf(entry));
      this.#enqueue(entry);
    }
    const scope = this.#scopes.getStore();
    if (scope !== undefined) scope.hasEntries = true;
  }

  /** Resolves when the entries so far are stored, or after a second: a change does not fail because of its entry. */
  async stored(): Promise<void> {
    const last = this.#pending.at(-1);
    if (last !== undefined) await succeedsWithin(this.#services.clock, STORE_MS_MAX, last.stored.promise);
  }

  async read({ kind, filter, sinceMs, offset, limit }: AuditQuery): Promise<AuditPage> {
    const isCurrent = await succeedsWithin(this.#services.clock, CATCH_UP_MS_MAX, this.#services.controller.catchUp());
    const texts = new Map([
      ...AUDIT_KINDS.flatMap((each) => [...this.#store.texts(each)]),
      ...this.#pending.map(({ id, text }): [string, string] => [id, text]),
    ]);
    const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
    const matching = [...texts.values()]
      .map((text) => JSON.parse(text) as AuditEntry)
      .filter((entry) => entry.timeMs >= sinceMs && (kind === '' || entry.kind === kind))
      .filter((entry) => {
        const line = words.length === 0 ? '' : lineOf(entry).toLowerCase();
        return words.every((word) => line.includes(word));
      })
      .sort((a, b) => (a.id < b.id ? 1 : -1));
    return { total: matching.length, isCurrent, entries: matching.slice(offset, offset + limit) };
  }

  #enqueue(entry: AuditEntry): void {
    const { id, kind } = entry;
    const text = JSON.stringify(entry);
    if (this.#isClosed || this.#pendingLength + text.length > PENDING_LENGTH_MAX) {
      const message = 'the audit cannot store this change now, so it is only in this log';
      this.#services.logger.warn({ auditId: id }, `${message}: ${lineOf(entry)}`);
      return;
    }
    this.#pending.push({ id, kind, text, stored: Promise.withResolvers<void>() });
    this.#pendingLength += text.length;
    if (!this.#isWriting) void this.#writeAll();
  }

  /** Writing an entry again changes nothing, so a write with an unknown result is simply repeated. */
  async #writeAll(): Promise<void> {
    const { clock, logger } = this.#services;
    this.#isWriting = true;
    let hasFailed = false;
    while (this.#pending.length > 0 && !this.#isClosed) {
      const batch = this.#nextBatch();
      try {
        for (const [kind, entries] of Map.groupBy(batch, (each) => each.kind)) await this.#write(kind, entries);
      } catch (error) {
        if (this.#isClosed) break;
        if (!hasFailed) logger.warn({ err: error }, 'cannot store entries of the audit now; they wait in memory');
        hasFailed = true;
        await sleep(clock, RETRY_MS);
        continue;
      }
      for (const { text, stored } of this.#pending.splice(0, batch.length)) {
        this.#pendingLength -= text.length;
        stored.resolve();
      }
    }
    this.#isWriting = false;
  }

  #nextBatch(): Pending[] {
    const batch: Pending[] = [];
    let length = 0;
    for (const each of this.#pending) {
      if (length >= BATCH_LENGTH_MAX) break;
      batch.push(each);
      length += each.text.length;
    }
    return batch;
  }

  /** Adds entries, and removes the oldest ones beyond the limit in the same step. */
  async #write(kind: AuditKind, entries: readonly Pending[]): Promise<void> {
    const known = this.#store.texts(kind);
    const changes = new Map<string, string | null>(entries.map(({ id, text }) => [id, text]));
    // The map has the order of the writes, which a wrong clock cannot change.
    const older = [...known].filter(([id]) => !changes.has(id));
    const all = [...older, ...entries.map(({ id, text }) => [id, text] as const)];
    const parts = kind === 'user' ? Map.groupBy(all, ([, text]) => isAboutToken(text)).values() : [all];
    for (const part of parts) {
      let length = part.reduce((sum, [, text]) => sum + text.length, 0);
      for (const [id, text] of part) {
        if (length <= KIND_LENGTH_MAX) break;
        changes.set(id, null);
        length -= text.length;
      }
    }
    await this.#store.put(kind, changes);
  }
}

/** The event that stores the entry for a change to the data folder of a stopped node. */
export function offlineAuditEvent(change: AuditChange, nodeId: number, timeMs: number): MetadataEvent {
  const entry: AuditEntry = { id: entryId(timeMs, nodeId, 0), timeMs, nodeId, ...nodeActor(nodeId), ...change };
  const changes = { [entry.id]: JSON.stringify(entry) };
  return { kind: 'configs-changed', resourceType: PrivateResource.Audit, resourceName: change.kind, changes };
}

/**
 * Everyone who can log in may create and renew delegation tokens, so their entries must not displace those of
 * passwords. Quotes within values are escaped, so no client's text can match.
 */
function isAboutToken(text: string): boolean {
  return text.includes(`"kind":"user","name":"${TOKEN_PREFIX}`);
}

function nodeActor(nodeId: number): AuditActor {
  return { principal: `Node:${nodeId}`, host: '', via: 'node', clientId: null, forwardedFor: null };
}

function entryId(timeMs: number, nodeId: number, sequence: number): string {
  return `${String(timeMs).padStart(14, '0')}-${nodeId}-${String(sequence).padStart(9, '0')}`;
}

function lineOf({ principal, host, forwardedFor, action, kind, name, values, isUncertain }: AuditEntry): string {
  const who = `${principal}${host === '' ? '' : ` from ${host}`}${forwardedFor === null ? '' : ` for ${forwardedFor}`}`;
  const what = `${action} ${kind} ${name}${isUncertain === true ? ' (result unknown)' : ''}`;
  return `${who}: ${what}${values.length === 0 ? '' : `; ${auditValuesText(values)}`}`;
}

function inParts(values: readonly AuditValue[]): AuditValue[][] {
  const parts: AuditValue[][] = [[]];
  let length = 0;
  for (const { name, before, after } of values) {
    if (length >= VALUES_LENGTH_MAX) {
      parts.push([]);
      length = 0;
    }
    const value = { name: shortened(name), before: before && shortened(before), after: after && shortened(after) };
    parts.at(-1)!.push(value);
    length += JSON.stringify(value).length;
  }
  return parts;
}

/** Also replaces control characters, so that a client's text cannot look like a further line of the log. */
function shortened(text: string): string {
  const start = text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
  return start.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, '\uFFFD');
}
