import type { ObjectStoreMetrics } from '../metrics.ts';
import { type ObjectStoreSettings, parseS3Url, s3Place } from '../settings.ts';
import type { ObjectStore } from '../types.ts';
import type { S3Checksum, S3Keys, S3Limits, S3Start } from './messages.ts';
import { S3Store } from './store.ts';
import { S3Thread } from './thread.ts';

const LIMITS: S3Limits = {
  connectMs: 5_000,
  stallMs: 20_000,
  requestMs: 30_000,
  assemblyStallMs: 600_000,
  attempts: 6,
  totalMs: 60_000,
  backoffMs: 200,
  backoffMsMax: 5_000,
};

export function openS3(settings: ObjectStoreSettings, metrics: ObjectStoreMetrics | undefined): ObjectStore {
  const { start, prefix } = startOf(settings);
  const thread = new S3Thread(start, (traffic) => metrics?.add(traffic));
  return new S3Store(thread, start.bucket, prefix);
}

/** Everything that the thread needs, and the prefix of the keys. Throws ObjectStoreError. */
export function startOf(settings: ObjectStoreSettings): { readonly start: S3Start; readonly prefix: string } {
  const address = parseS3Url(settings.url);
  const place = s3Place(settings);
  const start = {
    bucket: address.bucket,
    ...place,
    keys: settings.keys && trimmed(settings.keys),
    mayAskInstance: settings.mayAskInstance === true,
    checksum: settings.checksum ?? address.checksum ?? checksumFor(place.endpoint),
    limits: { ...LIMITS, ...settings.limits },
  };
  return { start, prefix: address.prefix };
}

/** Values that come from a file or a secret often end with a line break. */
function trimmed({ accessKeyId, secretAccessKey, sessionToken }: S3Keys): S3Keys {
  const token = sessionToken?.trim() ? { sessionToken: sessionToken.trim() } : {};
  return { accessKeyId: accessKeyId.trim(), secretAccessKey: secretAccessKey.trim(), ...token };
}

/** Google rejects the checksum header, but returns its own checksum in the response. */
function checksumFor(endpoint: string | undefined): S3Checksum {
  return endpoint !== undefined && /[/.]googleapis\.com$/.test(endpoint) ? 'none' : 'crc32';
}
