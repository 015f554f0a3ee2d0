import type { WebServices } from '../api/index.ts';
import type { TopicChoice } from '../search/index.ts';
import { compileRequest, incomplete, type Search, SearchEngine, SearchError } from '../search/index.ts';
import { type NearestScope, NearestSearch, tooSlow } from './nearest-search.ts';
import { needsRanking, RankedRequest } from './ranked-request.ts';

/** The search engine with searches for vectors. */
export class VectorEngine extends SearchEngine {
  /** As `prepare`, for a request that may search for vectors. That part runs at once. */
  override async prepareRanked(
    services: WebServices,
    expression: string,
    body: unknown,
    signal: AbortSignal,
    choice?: TopicChoice,
  ): Promise<Search> {
    if (!needsRanking(body)) return this.prepare(services, expression, body, choice);
    if (body['pit'] !== undefined)
      throw new SearchError('[pit] does not go with a search for vectors: page with [from] and [size]');
    const startMs = performance.now();
    const shared = { current: body['current'], timeout: body['timeout'] };
    return this.nearest({ services, expression, choice, shared, signal }, async (nearest) => {
      const plain = await new RankedRequest(nearest, expression).plain(body);
      const [lack] = nearest.warnings;
      if (choice?.needsAll === true && lack !== undefined)
        throw incomplete(lack.replace('the result is incomplete, because ', ''));
      const search = await this.prepare(services, expression, plain, choice);
      search.running.earlier = nearest;
      return { ...search, startMs };
    });
  }

  /** Runs searches for vectors within the time limit of their request. */
  async nearest<Result>(
    scope: Omit<NearestScope, 'search'>,
    work: (search: NearestSearch) => Promise<Result>,
  ): Promise<Result> {
    const { services, choice, shared } = scope;
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), compileRequest(shared, Date.now()).timeoutMs);
    const signal = AbortSignal.any([scope.signal, late.signal]);
    const search: NearestScope['search'] = async (expression, body, collectsPlaces) => {
      const prepared = await this.prepare(services, expression, body, choice, collectsPlaces);
      await this.run(prepared, signal);
      return prepared.running;
    };
    try {
      return await work(new NearestSearch({ ...scope, search, signal }));
    } catch (error) {
      throw late.signal.aborted ? tooSlow() : error;
    } finally {
      clearTimeout(timer);
    }
  }
}
