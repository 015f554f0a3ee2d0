import { parseReceivers } from '../../config/index.ts';
import type { SeedQueries } from '../../seed/index.ts';
import type { Server } from '../server.ts';

/** Saves queries inside the node. Only the web process could try them, so their mistakes show when they run. */
export function localQueries({ answers, config }: Pick<Server, 'answers' | 'config'>): SeedQueries {
  return {
    list: async () => (await answers.savedQueries({ name: null })).map((each) => ({ ...each, owner: each.owner.name })),
    async save({ name, definition, owner }) {
      const receivers = parseReceivers(config.string('alert.receivers'))!.map((each) => each.name);
      const unknown = definition.notify?.find((each) => !receivers.includes(each));
      if (unknown !== undefined) throw new Error(`alert.receivers has no receiver ${unknown}`);
      await answers.saveQuery({ name, definition, owner, reads: null });
    },
  };
}
