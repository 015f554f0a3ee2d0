/** @elastic/elasticsearch: the official client of Elasticsearch, which searches topics as if they were its indices. */
import { Client, errors } from '@elastic/elasticsearch';
import { bootstrap, equal, expect, failure, runCheck, unique } from './common.ts';

interface Order {
  readonly topic: string;
  readonly offset: number;
  readonly value: { readonly id: number; readonly status: string; readonly customer: { readonly name: string } };
}

/** The port for HTTP is 2,000 above that for Kafka. */
function node(): string {
  const [host = '', port = ''] = bootstrap.split(':');
  return `http://${host}:${Number(port) + 2_000}`;
}

const NAMES = ['Anna Smith', 'Bert Brown', 'Anna Jones'];

runCheck({
  async search() {
    const client = new Client({ node: node(), maxRetries: 2 });
    expect(await client.ping(), 'ping');
    expect((await client.info()).cluster_uuid.length > 0, 'info');

    const index = unique('search');
    equal((await client.indices.create({ index, settings: { number_of_shards: 2 } })).acknowledged, true, 'create');
    equal(await client.indices.exists({ index }), true, 'exists');
    equal(await client.indices.exists({ index: 'nothing' }), false, 'exists');
    for (let id = 0; id < 60; id++) {
      const document = { id, status: id % 3 === 0 ? 'failed' : 'shipped', customer: { name: NAMES[id % 3] } };
      const { result } = await client.index({ index, document, routing: `customer-${id % 7}` });
      equal(result, 'created', 'result of index');
    }

    // What was written is found at once, whether the index has it already or not.
    const found = await client.search<Order>({
      index,
      query: { bool: { must: { match: { 'customer.name': 'anna' } }, filter: { term: { status: 'failed' } } } },
      highlight: { fields: { 'value.customer.name': {} } },
      aggs: { names: { terms: { field: 'customer.name' } }, ids: { stats: { field: 'id' } } },
    });
    equal(found.hits.total, { value: 20, relation: 'eq' }, 'total');
    equal(found.hits.hits.length, 10, 'hits');
    const [first] = found.hits.hits;
    equal(first?._source?.value.customer.name, 'Anna Smith', 'source');
    equal(first?.highlight, { 'value.customer.name': ['<em>Anna</em> Smith'] }, 'highlight');
    const { names, ids } = found.aggregations as Record<string, { buckets?: unknown; max?: number }>;
    equal(names?.buckets, [{ key: 'Anna Smith', doc_count: 20 }], 'buckets');
    equal(ids?.max, 57, 'maximum');

    const seen = new Set<string>();
    let after: (string | number)[] | undefined;
    for (;;) {
      const page = await client.search({
        index,
        size: 7,
        sort: [{ id: 'asc' }],
        ...(after && { search_after: after }),
      });
      for (const hit of page.hits.hits) seen.add(hit._id!);
      const last = page.hits.hits.at(-1);
      if (last === undefined) break;
      after = last.sort as (string | number)[];
    }
    equal(seen.size, 60, 'documents of all pages');

    const scrolled: string[] = [];
    for await (const page of client.helpers.scrollSearch<Order>({ index, size: 7 }))
      scrolled.push(...page.body.hits.hits.map((hit) => hit._id!));
    equal(scrolled.sort(), [...seen].sort(), 'documents of a scroll');
    const failed: string[] = [];
    const query = { term: { status: 'failed' } };
    for await (const order of client.helpers.scrollDocuments<Order>({ index, size: 7, query }))
      failed.push(order.value.status);
    equal(failed, Array(20).fill('failed'), 'matches of a scroll');

    const [id] = seen;
    equal((await client.get<Order>({ index, id: id! })).found, true, 'get');
    equal((await client.count({ index, q: 'status:shipped' })).count, 40, 'count');
    const several = await client.msearch({
      searches: [{ index }, { size: 0 }, { index }, { query: { match_none: {} } }],
    });
    equal(several.responses.length, 2, 'answers of msearch');
    const mapping = await client.indices.getMapping({ index });
    expect(mapping[index]?.mappings.properties?.['value'] !== undefined, 'mapping');
    const rows = await client.cat.indices({ index, format: 'json' });
    equal(rows[0]?.['docs.count'], '60', 'docs.count');

    const mistyped = await client.search({ index, query: { fuzzy: { status: 'faild' } } });
    equal(mistyped.hits.total, { value: 20, relation: 'eq' }, 'matches of a mistyped word');

    const matching = await client.search({ index, query: { regexp: { status: 'fail.*' } } });
    equal(matching.hits.total, { value: 20, relation: 'eq' }, 'matches of a regular expression');

    const refused = await failure(
      () => client.search({ index, query: { more_like_this: { like: 'failed' } } }),
      'a query that is not supported',
    );
    expect(refused instanceof errors.ResponseError && refused.statusCode === 400, `refusal: ${refused.message}`);
    const missing = await failure(() => client.search({ index: 'nothing' }), 'a search in no topic');
    expect(missing instanceof errors.ResponseError && missing.statusCode === 404, `missing: ${missing.message}`);
    await client.close();
  },
});
