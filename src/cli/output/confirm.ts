import { InterruptedError } from '../failure.ts';
import { terminal } from './terminal.ts';

/** Asks a user at a terminal, unless `--yes` was given. A script is not asked. Throws InterruptedError. */
export async function confirmOnTerminal(question: string, { yes }: { readonly yes?: boolean }): Promise<void> {
  const answer = yes === true ? undefined : await terminal().ask?.(`${question} [y/N] `);
  if (answer !== undefined && !/^y(es)?$/i.test(answer.trim())) throw new InterruptedError('nothing was changed');
}
