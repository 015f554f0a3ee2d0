export const RECEIVER_KINDS = ['slack', 'alertmanager', 'webhook'] as const;

/** A destination of notifications, as alert.receivers names it. */
export interface Receiver {
  readonly name: string;
  readonly kind: (typeof RECEIVER_KINDS)[number];
  /** A secret: it may have a login or a token. */
  readonly url: string;
}

const ENTRY = new RegExp(String.raw`^(\w[\w.-]{0,63})=(${RECEIVER_KINDS.join('|')}):(https?://\S+)$`);

/** Parses `NAME=KIND:URL,…`. Undefined if an entry is invalid, or a name is used twice. */
export function parseReceivers(text: string): readonly Receiver[] | undefined {
  const receivers = (text.trim() === '' ? [] : text.split(',')).map((entry) => {
    const [, name, kind, url = ''] = ENTRY.exec(entry.trim()) ?? [];
    return { name, kind, url } as Receiver;
  });
  const isValid = receivers.every(({ url }) => URL.canParse(url));
  return isValid && new Set(receivers.map(({ name }) => name)).size === receivers.length ? receivers : undefined;
}
