import { firstListenerHost } from './default-hosts.ts';
import type { Given } from './given.ts';
import { clientListener } from './listeners.ts';

/**
 * Returns a warning for each setting that is ignored because a related setting with a different value takes precedence.
 */
export function contradictions(given: Given): readonly string[] {
  const listener = clientListener(given);
  const advertised = advertisedFirst(given);
  const address = given.text('advertised.addr') ?? '';
  const folders = given.text('log.dirs') ?? given.text('log.dir');
  const pairs: readonly (readonly [string, string, boolean])[] = [
    ['listeners', 'kafka.port', listener !== undefined && listener.port !== given.number('kafka.port')],
    ['listeners', 'bind.addr', listener !== undefined && ![firstListenerHost(given), '*'].includes(listener.host)],
    ['advertised.listeners', 'advertised.addr', advertised !== undefined && !sameAddress(address, advertised)],
    [given.has('log.dirs') ? 'log.dirs' : 'log.dir', 'data.dir', folders !== given.text('data.dir')],
  ];
  return pairs.flatMap(([loser, winner, differ]) =>
    differ && given.has(loser) && given.has(winner) && !given.outranks(winner, loser)
      ? [
          `${given.label(loser)} (${given.text(loser)}) and ${given.label(winner)} (${given.text(winner)}) differ: the latter counts. Set one of them.`,
        ]
      : [],
  );
}

/** The advertised address of the first listener, which is the only one that `advertised.addr` replaces. */
function advertisedFirst(given: Given): string | undefined {
  const nameOf = (listener: string): string => listener.split('://')[0]!.trim().toUpperCase();
  const [first, ...others] = given.items('listeners').map(nameOf);
  const advertised = given.items('advertised.listeners');
  return advertised.find((each) => nameOf(each) === first) ?? advertised.find((each) => !others.includes(nameOf(each)));
}

/** Compares the texts without parsing `listener`: an invalid value that is ignored must not prevent the start. */
function sameAddress(address: string, listener: string): boolean {
  const said = listener.replace(/^[\w.-]+:\/\//, '');
  return said === address || said.startsWith(`${address}:`);
}
