import { deflateSync, inflateSync } from 'node:zlib';
import { HttpError } from '../../../base/index.ts';
import type { WebHost } from '../../api/index.ts';
import { keyOf, Setups } from './setups.ts';
import type { Setup } from './types.ts';

/** Characters of JSON, for one setup and for all of one owner. Filebeat's template has about 200,000. */
const [LENGTH_MAX, OWNER_LENGTH_MAX] = [1_000_000, 16_000_000];
const OWNER_COUNT_MAX = 1_000;

/** Reads and changes the setups in the cluster's metadata. */
export class SetupStore {
  readonly #node: WebHost['ownNode'];
  #version = 0;
  #setups = new Setups([]);
  /** By stored text, so that a change does not parse the others again. */
  #parsed = new Map<string, Setup>();

  constructor({ ownNode }: WebHost) {
    this.#node = ownNode;
  }

  /** Returns the same object until something changes. */
  async current(): Promise<Setups> {
    const changed = await this.#node.ask('setups', this.#version);
    if (changed !== null && changed.version > this.#version) {
      this.#parsed = new Map(changed.texts.map(([, text]) => [text, this.#parsed.get(text) ?? parse(text)]));
      this.#setups = new Setups([...this.#parsed.values()]);
      this.#version = changed.version;
    }
    return this.#setups;
  }

  /** Throws HttpError if its owner would have too many. */
  async put(setup: Setup): Promise<void> {
    const json = JSON.stringify(setup);
    if (json.length > LENGTH_MAX) throw new HttpError(400, `a ${setup.kind} may have ${LENGTH_MAX} characters`);
    // Mappings belong to topics, so they count for their authors, with a limit of their own.
    const payer = ({ kind, owner, author }: Setup) =>
      kind === 'mapping' ? `mappings/${author?.name ?? ''}` : `setups/${owner ?? ''}`;
    const own = (await this.current()).with(setup).all.filter((each) => payer(each) === payer(setup));
    if (own.length > OWNER_COUNT_MAX || JSON.stringify(own).length > OWNER_LENGTH_MAX)
      throw new HttpError(
        400,
        `the limit is ${OWNER_COUNT_MAX} mappings of one user, and as many templates, pipelines and policies, with ${OWNER_LENGTH_MAX} characters: delete old ones`,
      );
    await this.#node.ask('changeSetups', [[keyOf(setup), deflateSync(json).toString('base64')]]);
  }

  async delete(setups: readonly Setup[]): Promise<void> {
    const changes = setups.map((setup) => [keyOf(setup), null] as const);
    if (changes.length > 0) await this.#node.ask('changeSetups', changes);
  }
}

function parse(text: string): Setup {
  return JSON.parse(inflateSync(Buffer.from(text, 'base64')).toString());
}

/** The store of the process, for `host.shared`. */
export function sharedSetups(host: WebHost): SetupStore {
  return new SetupStore(host);
}
