import { REFUSED } from '../review/port.ts';
import type { Server } from '../server.ts';

/** Says for each port where it listens and what anonymous clients may do there, for the start message. */
export function accessSummary({ ports }: Pick<Server, 'ports'>): string[] {
  return ports.map(({ name, address, anonymous }) =>
    anonymous === REFUSED
      ? `${name} at ${address}: needs a login`
      : `${name} at ${address}: anonymous clients ${anonymous}`,
  );
}
