import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientTelemetry, TelemetryClient } from '../../src/broker/index.ts';
import type { MetricsQuery } from '../../src/http/index.ts';
import { clientMetricsText } from '../../src/server/metrics/client-metrics.ts';

interface Series {
  readonly name: string;
  readonly attributes: readonly (readonly [string, string])[];
  readonly value: number;
  readonly isCounter: boolean;
  readonly buckets?: { readonly bounds: readonly number[]; readonly counts: readonly number[] };
}

function client(id: string, series: readonly Series[]): TelemetryClient {
  const facts = {
    client_instance_id: `instance-${id}`,
    client_id: id,
    client_software_name: 'java',
    client_software_version: '4',
    client_source_address: '10.0.0.1',
    client_source_port: '1',
  };
  return { facts, values: { count: series.length, series: () => series } } as unknown as TelemetryClient;
}

function page(clients: readonly TelemetryClient[], names: readonly string[] = []): string {
  const telemetry = { clients: () => clients, valueBytes: 10, valuesDropped: 0 } as unknown as ClientTelemetry;
  const query: MetricsQuery = { names: new Set(names), topics: new Set(), partitions: 'auto' };
  return [...clientMetricsText(telemetry, query)].join('');
}

function gauge(name: string, attributes: Series['attributes'] = []): Series {
  return { name, attributes, value: 1.5, isCounter: false };
}

test('the metrics of clients have the form of Prometheus, whatever clients name them', () => {
  const text = page([
    client('a"\n', [
      gauge('org.apache.kafka.producer.rate', [
        ['topic', 't\\'],
        ['client_id', 'forged'],
        ['a.b', '1'],
        ['a-b', '2'],
        ['__name__', 'forged'],
      ]),
      gauge('chronik_topics'),
      gauge('x{y="z"} 1\nforged'),
    ]),
    client('b', [{ ...gauge('org.apache.kafka.producer.rate'), value: Number.NaN }]),
  ]);
  const own = 'client_id="a\\"\\n",client_instance_id="instance-a\\"\\n"';
  const lines = text.split('\n');
  for (const line of [
    '# TYPE org_apache_kafka_producer_rate gauge',
    `org_apache_kafka_producer_rate{${own},topic="t\\\\",a_b="1",label___name__="forged"} 1.5`,
    'org_apache_kafka_producer_rate{client_id="b",client_instance_id="instance-b"} NaN',
    `client_chronik_topics{${own}} 1.5`,
    `client_x_y__z___1_forged{${own}} 1.5`,
    'chronik_client_metrics_clients 2',
  ]) {
    assert.ok(lines.includes(line), `${line} is missing in\n${text}`);
  }
  assert.equal(lines.filter((line) => /^(forged|chronik_topics)/.test(line)).length, 0);
  assert.equal(new Set(lines.filter((line) => line.startsWith('# TYPE'))).size, 8, 'each family occurs once');
});

test('metrics that the page has no room for are shown to who asks for them', () => {
  const many = Array.from({ length: 20_001 }, (_, index) => gauge('many', [['n', `${index}`]]));
  const clients = [client('a', [...many, gauge('one')])];
  const text = page(clients);
  assert.match(text, /^client_one\{/m);
  assert.doesNotMatch(text, /^client_many/m);
  assert.match(text, /^chronik_client_metrics_hidden 1$/m);
  assert.equal(page(clients, ['client_many']).match(/^client_many\{/gm)?.length, 20_001);
});

test('a histogram has cumulative buckets, a sum and a count', () => {
  const buckets = { bounds: [0.5, 10], counts: [3, 0, 2] };
  const latency = { ...gauge('latency', [['le', 'forged']]), value: 41.5, buckets };
  const text = page([client('a', [latency]), client('b', [gauge('latency')])]);
  const own = 'client_id="a",client_instance_id="instance-a",label_le="forged"';
  const lines = [
    '# TYPE client_latency histogram',
    `client_latency_bucket{${own},le="0.5"} 3`,
    `client_latency_bucket{${own},le="10"} 3`,
    `client_latency_bucket{${own},le="+Inf"} 5`,
    `client_latency_sum{${own}} 41.5`,
    `client_latency_count{${own}} 5`,
  ];
  assert.ok(text.includes(`${lines.join('\n')}\n`), text);
  assert.doesNotMatch(text, /^client_latency\{/m, 'a client that sends something else under this name is left out');
});
