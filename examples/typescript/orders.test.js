// Jest, without flags or configuration.
const { startTestServer } = require('chronik-stream/testing');

let kafka;
beforeAll(async () => {
  kafka = await startTestServer({ topics: ['orders'] });
}, 60_000);
beforeEach(() => kafka.reset());
afterAll(() => kafka.stop());

test.each([1, 2])('order %i is the only one in its test', async (id) => {
  await kafka.produce('orders', [{ value: { id } }]);
  expect(await kafka.records('orders')).toMatchObject([{ offset: 0, value: { id } }]);
});

test('a wait that times out says what it saw', async () => {
  await expect(kafka.records('orders', { count: 1, timeoutMs: 10 })).rejects.toThrow('but it has 0');
});
