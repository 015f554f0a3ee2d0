import { FORWARDED_FOR_TAG, STATED_ADDRESS_TAG } from '../../api/index.ts';
import { ApiKey, type ApiVersionsRequest, ErrorCode, Reader, Writer } from '../../protocol/index.ts';
import type { Client } from './client.ts';
import type { RequestFailures } from './failures.ts';
import { InvalidRequest } from './invalid-request.ts';
import type { Quotas } from './quotas.ts';
import type { RepeatedLookups } from './repeated-lookups.ts';
import { Request } from './request.ts';
import type { Route, Routes } from './routes.ts';

/** API key, version and correlation id, with which every header begins. */
const FIXED_HEADER_BYTES = 8;

/**
 * The steps that every request passes: parse the header, then, when it is the request's turn, decode, authorize and
 * handle it, throttle its client, and encode the response.
 */
export class RequestSteps {
  readonly #routes: Routes;
  readonly #quotas: Quotas | undefined;
  readonly #outOfService: (() => string | undefined) | undefined;
  readonly #lookups: RepeatedLookups | undefined;
  readonly #failures: RequestFailures;
  /** The errors in the response that is being encoded. */
  readonly #errorCodes: number[] = [];
  readonly #writer = new Writer({ onErrorCode: (errorCode) => this.#errorCodes.push(errorCode) });

  constructor(
    routes: Routes,
    failures: RequestFailures,
    quotas: Quotas | undefined,
    outOfService?: () => string | undefined,
    lookups?: RepeatedLookups,
  ) {
    this.#lookups = lookups;
    this.#outOfService = outOfService;
    this.#routes = routes;
    this.#failures = failures;
    this.#quotas = quotas;
  }

  /**
   * Parses the header. Checks API and version in the fixed first bytes, because the rest of the layout depends on them.
   * Throws InvalidRequest if the request cannot be served.
   */
  parse(client: Client, frame: Buffer, receivedMs: number): Request {
    const problem = this.#outOfService?.();
    if (problem !== undefined) throw new InvalidRequest(problem);
    const apiKey = frame.readInt16BE(0);
    const version = frame.readInt16BE(2);
    const correlationId = frame.readInt32BE(4);
    const route = this.#routes[apiKey];
    if (route === undefined) throw new InvalidRequest(`API key ${apiKey} is not supported`);
    const isSupported = !isOutside(route, version);
    if (!isSupported && apiKey !== ApiKey.ApiVersions) {
      const { api, minVersion, maxVersion } = route;
      throw new InvalidRequest(`${api.name} version ${version} is not supported, only ${minVersion} to ${maxVersion}`);
    }
    const clientIdEnd = readClientId(client, frame);
    const body = new Reader(frame, { position: clientIdEnd });
    const request = new Request(client, route, version, correlationId, body, frame.length, receivedMs);
    if (isSupported && route.api.requestHeaderVersion(version) >= 2) readTags(body, request);
    route.metrics.requests++;
    route.metrics.bytesIn += frame.length;
    return request;
  }

  /** Decodes, authorizes and handles a request. Returns the response, or a promise of it. */
  handle(request: Request): unknown {
    const { client, route, apiVersion } = request;
    const body = request.body!;
    request.body = undefined;
    client.login?.admit(route.apiKey, route.api.name);
    if (isOutside(route, apiVersion)) return unknownApiVersions(route);
    this.#lookups?.check(request);
    const decoded = route.api.readRequest(body, apiVersion);
    if (route.apiKey === ApiKey.ApiVersions) {
      const { clientSoftwareName, clientSoftwareVersion } = decoded as ApiVersionsRequest;
      client.softwareName = clientSoftwareName;
      client.softwareVersion = clientSoftwareVersion;
    }
    const { access } = route.handler;
    const refusal = client.isRestricted && typeof access === 'function' ? access(request, decoded) : undefined;
    if (refusal !== undefined) return refusal;
    if (this.#quotas?.measuresTime !== true) return route.handler.handle(request, decoded);
    const startMs = performance.now();
    try {
      return route.handler.handle(request, decoded);
    } finally {
      request.busyMs = performance.now() - startMs;
    }
  }

  /** See Quotas.mayProduce. */
  mayProduce(request: Request, sizeBytes: number): boolean {
    return this.#quotas?.mayProduce(request, sizeBytes) ?? true;
  }

  /**
   * Counts a handled request for the quotas of its client. Returns for how long the client has to pause, which the
   * response tells it (KIP-219).
   */
  throttle(request: Request): number | Promise<number> {
    const pauseMs = this.#quotas?.pauseMs(request, request.sizeBytes, request.response, request.busyMs) ?? 0;
    const confirmed = pauseMs === 0 ? undefined : this.#quotas?.confirmPause?.(request, pauseMs);
    return confirmed?.then((each) => this.#notePause(request, each)) ?? this.#notePause(request, pauseMs);
  }

  #notePause(request: Request, pauseMs: number): number {
    request.route.metrics.throttledMs += pauseMs;
    if (pauseMs > 0 && request.response !== undefined) {
      request.response = { ...request.response, throttleTimeMs: pauseMs };
    }
    return pauseMs;
  }

  /** Appends the encoded response to `chunks`. Returns its size in bytes; 0 if there is no response. */
  encode(request: Request, chunks: Buffer[], nowMs: number): number {
    const { route, response } = request;
    const { api, metrics } = route;
    metrics.latencySeconds.observe((nowMs - request.receivedMs) / 1000);
    if (response === undefined) return 0;
    // An ApiVersions request of an unknown version gets a response in version 0, which every client can read (KIP-511).
    const version = isOutside(route, request.apiVersion) ? 0 : request.apiVersion;
    const writer = this.#writer;
    try {
      writer.int32(request.correlationId);
      if (api.responseHeaderVersion(version) >= 1) writer.uvarint(0);
      api.writeResponse(writer, response, version);
    } catch (error) {
      writer.discard();
      this.#errorCodes.length = 0;
      throw error;
    }
    if (this.#errorCodes.length > 0) this.#failures.responded(request, this.#errorCodes.splice(0));
    const { sizeBytes } = writer;
    metrics.bytesOut += sizeBytes;
    for (const chunk of writer.takeFrame()) chunks.push(chunk);
    return sizeBytes;
  }
}

/** Reads the client id, an int16-length nullable string in every header version. Returns its end position. */
function readClientId(client: Client, frame: Buffer): number {
  if (frame.length < FIXED_HEADER_BYTES + 2) throw new InvalidRequest('the header ends before the client id');
  const length = frame.readInt16BE(FIXED_HEADER_BYTES);
  const start = FIXED_HEADER_BYTES + 2;
  const end = start + Math.max(length, 0);
  if (length < -1 || end > frame.length) {
    throw new InvalidRequest(`the header announces a client id of ${length} bytes`);
  }
  client.readId(frame, start, end);
  return end;
}

/** Reads the tagged fields of a header, which say for whom the client claims to act. */
function readTags(header: Reader, request: Request): void {
  for (let left = header.tagCount(); left > 0; left--) {
    const tag = header.uvarint();
    const end = header.tagEnd();
    if (tag === FORWARDED_FOR_TAG) request.forwardedFor = header.compactString();
    else if (tag === STATED_ADDRESS_TAG) request.statedAddress = header.compactString();
    else header.skipTo(end);
    header.expectTagEnd(end);
  }
}

/** Whether the handler does not support the version. Only ApiVersions requests get that far with such a version. */
function isOutside(route: Route, version: number): boolean {
  return version < route.minVersion || version > route.maxVersion;
}

function unknownApiVersions(route: Route) {
  return {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: route.apiKey, minVersion: route.minVersion, maxVersion: route.maxVersion }],
  };
}
