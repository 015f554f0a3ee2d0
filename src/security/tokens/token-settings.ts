import type { LiveConfig } from '../../config/index.ts';

/** The settings delegation.token.*; times in milliseconds. */
export interface DelegationTokenSettings {
  readonly secret: string;
  readonly lifetimeMsMax: number;
  readonly expiryMs: number;
  readonly cleaningIntervalMs: number;
}

/** Undefined without a secret: then there are no delegation tokens. */
export function delegationTokenSettings(config: LiveConfig): DelegationTokenSettings | undefined {
  const secret = config.string('delegation.token.secret.key');
  if (secret === '') return undefined;
  return {
    secret,
    lifetimeMsMax: config.number('delegation.token.max.lifetime.ms'),
    expiryMs: config.number('delegation.token.expiry.time.ms'),
    cleaningIntervalMs: config.number('delegation.token.expiry.check.interval.ms'),
  };
}
