import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { options, refusal } from './support.ts';

function settings(file: string | Uint8Array): ReadonlyMap<string, string> {
  return options('--config chronik.toml', {}, { 'chronik.toml': file }).settings;
}

function refused(file: string | Uint8Array): string {
  return refusal('--config chronik.toml', {}, { 'chronik.toml': file });
}

function utf16(text: string, order: 'le' | 'be'): Buffer {
  const bytes = Buffer.from(text, 'utf16le');
  return order === 'le' ? bytes : bytes.swap16();
}

describe('TOML files', () => {
  it('a TOML file can have a setting whose name is the beginning of another one', () => {
    for (const file of [
      'max.connections = 500\nmax.connections.per.ip = 50',
      'max.connections.per.ip = 50\nmax.connections = 500',
      '[max]\nconnections = 500\nconnections.per.ip = 50',
      'max.connections = 500\n[max.connections]\nper.ip = 50',
      '[max]\nconnections = 500\n[max.connections.per]\nip = 50',
    ]) {
      const read = settings(file);
      assert.deepEqual([read.get('max.connections'), read.get('max.connections.per.ip')], ['500', '50'], file);
    }
  });

  it('a TOML file can have a dotted name and then its table', () => {
    const read = settings('log.retention.hours = 24\n[log]\nlevel = "debug"\n[log.segment]\nbytes = 2_000_000');
    assert.deepEqual(
      ['log.retention.hours', 'log.level', 'log.segment.bytes'].map((name) => read.get(name)),
      ['24', 'debug', '2000000'],
    );
  });

  it('an array keeps its items, or is refused without showing them', () => {
    const users = settings('super.users = ["User:CN=a,O=b", "User:c"]').get('super.users');
    assert.equal(users, 'User:CN=a,O=b;User:c');
    const comma = refused('schema.registry.users = ["tom:a", "ida:k7,x:Q2"]');
    assert.match(comma, /schema\.registry\.users in chronik\.toml, line 1: item 2 has a comma/);
    assert.doesNotMatch(comma, /k7/);
    assert.match(refused('schema.registry.users = ["tom:a "]'), /item 1 .*a blank at one end/);
    assert.equal(settings('super.users = ["User:a;User:b"]').get('super.users'), 'User:a;User:b');
  });

  it('64-bit integers keep all digits', () => {
    const read = settings(
      'log.message.timestamp.before.max.ms = 9223372036854775807\nlog.retention.bytes = 9007199254740993',
    );
    assert.equal(read.get('log.message.timestamp.before.max.ms'), '9223372036854775807');
    assert.equal(read.get('log.retention.bytes'), '9007199254740993');
  });

  it('values can have several lines, with brackets, quotes and comments', () => {
    const read = settings(`# [not a table]
cluster.peers = [
  "a:9092:9093", # the first ] of three
  'b:9092:9093',
]
broker.rack = """a "quoted" # rack""" # a comment
num.partitions = 3`);
    assert.equal(read.get('cluster.peers'), 'a:9092:9093,b:9092:9093');
    assert.equal(read.get('broker.rack'), 'a "quoted" # rack');
    assert.equal(read.get('num.partitions'), '3');
  });

  it('a TOML file can have any Unicode encoding and any line ends', () => {
    const text = 'num.partitions = 3\r\nbroker.rack = "Köln"  \r\n';
    const files = [
      text.replaceAll('\n', ''),
      `\ufeff${text}`,
      utf16(`\ufeff${text}`, 'le'),
      utf16(`\ufeff${text}`, 'be'),
    ];
    for (const file of files) {
      const read = settings(file);
      assert.deepEqual([read.get('num.partitions'), read.get('broker.rack')], ['3', 'Köln']);
    }
  });

  it('no character of a file is replaced or guessed', () => {
    assert.equal(settings('broker.rack = "a\u00a0b"').get('broker.rack'), 'a\u00a0b');
    assert.match(refused('num.partitions\u00a0=\u00a03'), /line 1: it has a no-break space/);
    assert.match(refused(utf16('num.partitions = 3', 'le')), /UTF-16 without a byte-order mark/);
    assert.match(
      refused(Buffer.from('# Size\nbroker.rack = "Köln"', 'latin1')),
      /^Cannot read chronik\.toml: line 2 is not UTF-8; save the file as UTF-8\.$/,
    );
  });

  it('an invalid TOML file is rejected with the line, the setting and what to write instead', () => {
    const cases: readonly [string, RegExp][] = [
      ['\n\nnum.partitions = 0', /^Invalid value "0" for num\.partitions in chronik\.toml, line 3: .*at least 1/],
      ['log.level = info', /line 1: text must be in quotes: log\.level = "info"\./],
      ['data.dir = ./data', /line 1: text must be in quotes: data\.dir = "\.\/data"\./],
      ['data.dir = "C:\\chronik"', /line 1: a backslash .* use single quotes: data\.dir = 'C:\\chronik'\./],
      ['log.level = “info”', /the quotes of log\.level must be straight ones/],
      ['num.partitions: 3', /line 1: a value is given as num\.partitions = …, not with a colon/],
      ['num.partitions = 3\n[num]\npartitions = 4', /num\.partitions is set twice in chronik\.toml, in lines 1 and 3/],
      ['num.partitions = 3\nbroker.rack = [1,\n2', /^Cannot read chronik\.toml, line [23]: /],
    ];
    for (const [file, expected] of cases) assert.match(refused(file), expected);
  });
});
