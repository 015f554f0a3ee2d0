import { awsEnvironment } from '../../config/index.ts';
import { LIMITS } from '../bucket/limits.ts';
import { BucketStore } from '../bucket/store.ts';
import { BucketThread } from '../bucket/thread.ts';
import type { ObjectStoreMetrics } from '../metrics.ts';
import { type ObjectStoreSettings, parseS3Url, s3Place } from '../settings.ts';
import type { ObjectStore } from '../types.ts';
import type { S3Checksum, S3Keys, S3Start } from './start.ts';

export function openS3(
  settings: ObjectStoreSettings,
  metrics: Pick<ObjectStoreMetrics, 'add'> | undefined,
): ObjectStore {
  const { start, prefix } = startOf(settings);
  const options = { workerData: start, env: awsEnvironment(start.mayAskInstance) };
  const thread = new BucketThread('object-store/s3', options, (traffic) => metrics?.add(traffic));
  return new BucketStore(thread, `s3://${start.bucket}`, prefix);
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
