import { createHmac, timingSafeEqual } from 'node:crypto';

/** The address of a user for whom a web process logs in. The signature shows that it comes from that process. */
export interface StatedAddress {
  /** The node whose web process has signed. */
  readonly nodeId: number;
  readonly host: string;
  readonly signature: string;
}

/** Returns the text that a client sends with its login. Only the node and its web process know `key`. */
export function stateAddress(key: string, nodeId: number, host: string): string {
  return `${nodeId} ${host} ${signatureOf(key, host)}`;
}

/** Undefined if the text has another form. */
export function readStatedAddress(text: string): StatedAddress | undefined {
  const [, nodeId, host, signature] = /^(\d{1,10}) (\S{1,100}) ([\da-f]{64})$/.exec(text) ?? [];
  return signature === undefined ? undefined : { nodeId: Number(nodeId), host: host!, signature };
}

export function isSignedWith(key: string, { host, signature }: StatedAddress): boolean {
  return timingSafeEqual(Buffer.from(signature), Buffer.from(signatureOf(key, host)));
}

function signatureOf(key: string, host: string): string {
  return createHmac('sha256', key).update(host).digest('hex');
}
