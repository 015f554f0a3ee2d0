/** A worker of Kafka Connect, as connect.workers names it. */
export interface ConnectWorker {
  readonly cluster: string;
  /** The URL, without credentials and without a trailing slash. */
  readonly address: string;
  /** `user:password` for HTTP Basic. */
  readonly login: string | undefined;
}

const ENTRY = /^(?:(\w[\w.-]{0,63})=)?(https?:\/\/[^\s?#]+)$/;

/** Parses `NAME=URL,…`. Undefined if an entry is invalid. */
export function parseConnectWorkers(text: string): readonly ConnectWorker[] | undefined {
  const workers = text.trim() === '' ? [] : text.split(',').map((entry) => parseWorker(entry.trim()));
  return workers.every((worker) => worker !== undefined) ? workers : undefined;
}

function parseWorker(entry: string): ConnectWorker | undefined {
  const [, cluster = 'default', address = ''] = ENTRY.exec(entry) ?? [];
  try {
    const { origin, pathname, username, password } = new URL(address);
    // A password with a slash would be shown as part of the address.
    if (pathname.includes('@')) return undefined;
    const login = username === '' && password === '' ? undefined : decodeURIComponent(`${username}:${password}`);
    return { cluster, address: origin + pathname.replace(/\/+$/, ''), login };
  } catch {
    return undefined;
  }
}
