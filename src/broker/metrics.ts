import {
  HistogramCounts,
  LATENCY_BOUNDS_SECONDS,
  type MetricFamily,
  type MetricSample,
  plainFamily,
} from '../base/index.ts';
import { errorInfo } from '../protocol/index.ts';
import type { Partition } from '../replication/index.ts';
import type { ShareMetrics } from './share/metrics.ts';

/** Counters of one API since the start. */
export class ApiMetrics {
  readonly name: string;
  requests = 0;
  /** Requests that failed as a whole, or that closed their connection. */
  errors = 0;
  /** Errors by code: of whole requests, and of each partition, topic or group in them. */
  readonly errorsByCode = new Map<number, number>();
  bytesIn = 0;
  bytesOut = 0;
  /** Pauses that quotas asked of clients. */
  throttledMs = 0;
  /** From the last byte received until the response is written, including the wait of long polls. */
  readonly latencySeconds = new HistogramCounts(LATENCY_BOUNDS_SECONDS);

  constructor(name: string) {
    this.name = name;
  }

  countErrors(errorCodes: readonly number[]): void {
    for (const code of errorCodes) this.errorsByCode.set(code, (this.errorsByCode.get(code) ?? 0) + 1);
  }
}

/** Counters of the connections and requests of one broker. */
export class RequestMetrics {
  readonly apis = new Map<number, ApiMetrics>();
  connectionsOpen = 0;
  connectionsOpened = 0;
  /** Rejected because of the limit of the node or of the address. */
  connectionsRefused = 0;
  connectionsIdleClosed = 0;
  /** Encrypted connections that did not come about. */
  handshakesFailed = 0;
  logins = 0;
  loginsFailed = 0;
  /** When the certificate of a listener ends, in milliseconds since 1970. */
  readonly certificateEndsMs = new Map<string, number>();
  /** Connections that were closed because their clients did not authenticate in time. */
  loginsLate = 0;
  /** Closed because of bytes that are not a valid request. */
  connectionsInvalidClosed = 0;
  /** Connections that are currently not read because of a limit. */
  connectionsStalled = 0;
  /** Memory of requests that are being received or processed; set by the network server. */
  requestMemoryBytes: () => number = () => 0;
  fetchSessionsEvicted = 0;
  /** Set by the broker if it serves share groups. */
  shareGroups: ShareMetrics | undefined;
  /** Reads that were rejected because the replica may be stale. */
  staleReads: (partition: Partition) => number = () => 0;
  /** Set by the fetch session cache. */
  fetchSessions: () => { readonly sessions: number; readonly partitions: number } = () => ({
    sessions: 0,
    partitions: 0,
  });

  api(apiKey: number, name: string): ApiMetrics {
    let api = this.apis.get(apiKey);
    if (api === undefined) {
      api = new ApiMetrics(name);
      this.apis.set(apiKey, api);
    }
    return api;
  }

  /** The counters as metrics for an exporter. */
  families(): readonly MetricFamily[] {
    return [...this.#apiFamilies(), ...this.#connectionFamilies(), ...(this.shareGroups?.families() ?? [])];
  }

  #apiFamilies(): readonly MetricFamily[] {
    const perApi = (
      name: string,
      help: string,
      type: MetricFamily['type'],
      samples: (api: ApiMetrics) => Iterable<MetricSample>,
    ): MetricFamily => ({
      name,
      help,
      type,
      collect: () => [...this.apis.values()].flatMap((api) => [...samples(api)]),
    });
    const count = (value: (api: ApiMetrics) => number) => (api: ApiMetrics) => [
      { labels: { api: api.name }, value: value(api) },
    ];
    return [
      perApi(
        'chronik_requests_total',
        'Requests received, by API.',
        'counter',
        count((api) => api.requests),
      ),
      perApi(
        'chronik_request_errors_total',
        'Requests that failed as a whole, by API.',
        'counter',
        count((api) => api.errors),
      ),
      perApi(
        'chronik_response_errors_total',
        'Errors that clients got, by API and error; each partition, topic or group of a response counts.',
        'counter',
        (api) =>
          [...api.errorsByCode].map(([code, value]) => ({
            labels: { api: api.name, error: errorInfo.get(code)?.name ?? code },
            value,
          })),
      ),
      perApi(
        'chronik_request_bytes_total',
        'Bytes of requests received, by API.',
        'counter',
        count((api) => api.bytesIn),
      ),
      perApi(
        'chronik_response_bytes_total',
        'Bytes of responses sent, by API.',
        'counter',
        count((api) => api.bytesOut),
      ),
      perApi(
        'chronik_request_duration_seconds',
        'From the last byte of a request to its response being written, by API; long polls count with their wait.',
        'histogram',
        (api) => api.latencySeconds.samples({ api: api.name }),
      ),
      perApi(
        'chronik_throttled_seconds_total',
        'Pauses of clients that exceeded a quota, by the API of the request that did.',
        'counter',
        count((api) => api.throttledMs / 1_000),
      ),
    ];
  }

  #connectionFamilies(): readonly MetricFamily[] {
    return [
      plainFamily('chronik_connections', 'Open client connections.', 'gauge', () => this.connectionsOpen),
      plainFamily(
        'chronik_connections_opened_total',
        'Client connections accepted.',
        'counter',
        () => this.connectionsOpened,
      ),
      plainFamily(
        'chronik_connections_refused_total',
        'Client connections refused because of a limit, such as max.connections.',
        'counter',
        () => this.connectionsRefused,
      ),
      plainFamily(
        'chronik_tls_handshakes_failed_total',
        'Client connections on SSL listeners that ended before they were encrypted.',
        'counter',
        () => this.handshakesFailed,
      ),
      plainFamily('chronik_logins_total', 'Clients that have logged in.', 'counter', () => this.logins),
      plainFamily(
        'chronik_logins_failed_total',
        'Logins that were refused; the log names the user and the address.',
        'counter',
        () => this.loginsFailed,
      ),
      {
        name: 'chronik_certificate_expiry_timestamp_seconds',
        help: 'When the certificate of a listener ends, in seconds since 1970.',
        type: 'gauge',
        collect: () =>
          [...this.certificateEndsMs].map(([listener, ms]) => ({ labels: { listener }, value: ms / 1000 })),
      },
      plainFamily(
        'chronik_logins_late_total',
        'Client connections closed because nobody logged in on them (connection.login.timeout.ms, connection.login.max).',
        'counter',
        () => this.loginsLate,
      ),
      plainFamily(
        'chronik_connections_idle_closed_total',
        'Client connections closed after connections.max.idle.ms.',
        'counter',
        () => this.connectionsIdleClosed,
      ),
      plainFamily(
        'chronik_connections_invalid_closed_total',
        'Client connections closed because of an invalid request.',
        'counter',
        () => this.connectionsInvalidClosed,
      ),
      plainFamily(
        'chronik_connections_stalled',
        'Client connections that are not read at the moment because a limit is reached.',
        'gauge',
        () => this.connectionsStalled,
      ),
      plainFamily('chronik_request_memory_bytes', 'Memory held by requests.', 'gauge', () => this.requestMemoryBytes()),
      plainFamily('chronik_fetch_sessions', 'Open fetch sessions.', 'gauge', () => this.fetchSessions().sessions),
      plainFamily(
        'chronik_fetch_session_partitions',
        'Partitions of all fetch sessions.',
        'gauge',
        () => this.fetchSessions().partitions,
      ),
      plainFamily(
        'chronik_fetch_sessions_evicted_total',
        'Fetch sessions evicted to make room for others.',
        'counter',
        () => this.fetchSessionsEvicted,
      ),
    ];
  }
}
