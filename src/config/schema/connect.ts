import { parseConnectWorkers } from '../connect-workers.ts';
import { int, password, type Setting, string } from './setting.ts';

const WORKERS =
  'a list such as main=http://connect-1:8083,other=https://user:password@connect-2:8443, with special characters of a login percent-encoded';

/** Settings for the workers of Kafka Connect that the console manages. */
export const connectSettings: readonly Setting[] = [
  password(
    'connect.workers',
    null,
    'REST addresses of Kafka Connect workers for the console, as NAME=URL separated by commas. Workers with the same name are one Connect cluster. A URL may contain user:password@ for HTTP Basic.',
    { placeholder: 'LIST', check: (value) => (parseConnectWorkers(value) === undefined ? WORKERS : undefined) },
  ),
  string(
    'connect.ssl.truststore.location',
    null,
    'PEM file with the CA certificates that are trusted for the workers. Default: those that Node.js trusts.',
    { placeholder: 'FILE' },
  ),
  string(
    'connect.ssl.keystore.location',
    null,
    'PEM file with an unencrypted key and its certificate, for workers that require a client certificate.',
    { placeholder: 'FILE' },
  ),
  int('connect.request.timeout.ms', 30_000, 'Timeout for a request to a worker.', { min: 100, max: 600_000 }),
];
