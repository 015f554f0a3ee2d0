import type { ServerOptions } from '../../config/index.ts';
import { EXPIRY_WARNING_MS } from '../../security/index.ts';
import type { PortReview } from './port.ts';
import { reviewSecurity } from './review.ts';

/** What `chronik-server --check` prints. Throws ConfigError if the server would not start with these settings. */
export function checkReport(options: ServerOptions, format: 'text' | 'json', nowMs: number): string {
  const review = reviewSecurity(options);
  const { ports } = review;
  const warnings = [...review.warnings, ...expiryWarnings(ports, nowMs), ...options.warnings];
  if (format === 'json') return JSON.stringify({ ports, warnings }, null, 2);
  const end = warnings.length === 0 ? ['No warnings'] : ['Warnings', ...warnings.map((each) => `  - ${each}`)];
  return [...ports.map(portText), end.join('\n')].join('\n\n');
}

function expiryWarnings(ports: readonly PortReview[], nowMs: number): Iterable<string> {
  const soon = ports
    .flatMap(({ certificates }) => certificates)
    .filter(({ expires }) => Date.parse(expires) < nowMs + EXPIRY_WARNING_MS);
  const verb = (expires: string): string => (Date.parse(expires) < nowMs ? 'has expired' : 'expires');
  return new Set(
    soon.map(
      ({ subject, expires }) => `The certificate ${subject} ${verb(expires)} on ${expires.slice(0, 10)}: renew it.`,
    ),
  );
}

function portText({ name, address, encryption, logins, anonymous, certificates }: PortReview): string {
  const ofRole = (wanted: string): string[] =>
    certificates.flatMap(({ role, subject, expires }) =>
      role === wanted ? [`${subject}, expires on ${expires.slice(0, 10)}`] : [],
    );
  const rows: readonly (readonly [string, readonly string[]])[] = [
    ['Encryption', [encryption]],
    ['Certificate', ofRole('own')],
    ['Logins', logins.length === 0 ? ['none'] : logins],
    ['Trusted', ofRole('trusted')],
    ['Anonymous clients', [anonymous]],
  ];
  const lines = rows.flatMap(([title, values]) =>
    values.map((value, index) => `  ${(index === 0 ? title : '').padEnd(19)}${value}`),
  );
  return [`${name}: ${address}`, ...lines].join('\n');
}
