import type { FastifyReply } from 'fastify';
import { runPipeline, type Setups, sharedSetups } from '../../ingest/index.ts';
import { SearchError } from '../../search/index.ts';
import { isOfModule } from '../setup/pipelines.ts';
import { warnOfUnparsedLines } from '../setup/setup-routes.ts';

/** Pipelines that one answer warns of. */
const WARNINGS_MAX = 10;

/** Runs the pipelines that the documents of one request name. */
export class RequestPipelines {
  readonly #reply: FastifyReply;
  readonly #warnings = new Map<string, string>();
  #setups: Setups | undefined;

  constructor(reply: FastifyReply) {
    this.#reply = reply;
  }

  get warnings(): readonly string[] {
    return [...this.#warnings.values()];
  }

  /** Throws if the pipeline is missing: shippers drop refused items, but repeat a refused request. */
  async run(name: string, document: Buffer): Promise<Buffer | SearchError> {
    const { services, reserveMemory } = this.#reply.request;
    this.#setups ??= await services.host.shared.get(sharedSetups).current();
    const pipeline = this.#setups.find('pipeline', name, services.user?.name ?? null);
    if (isOfModule(name)) {
      if (!this.#warnings.has(name) && this.#warnings.size < WARNINGS_MAX)
        this.#warnings.set(name, warnOfUnparsedLines(this.#reply, name));
    } else if (pipeline === undefined)
      throw new SearchError(
        `pipeline with id [${name}] does not exist: install it`,
        'resource_not_found_exception',
        404,
      );
    const result = runPipeline(pipeline?.content.steps ?? [], document);
    if (typeof result === 'string')
      return new SearchError(`the pipeline [${name}] fails: ${result}`, 'illegal_argument_exception');
    reserveMemory(Math.max(0, result.length - document.length));
    return result;
  }
}
