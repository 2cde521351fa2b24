// Checks that database.js keeps its connections apart. check-database.scenario.ts runs it.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

await sleep(200);
const clients = [0, 1, 2].map(() => new pg.Client({ host: 'db', user: 'postgres' }));
const received = [];
const balance = { name: 'balance', text: 'SELECT balance FROM account WHERE id = $1', values: [1] };
for (const [i, client] of clients.entries()) {
  await client.connect();
  await client.query(balance);
  await client.query(i === 2 ? 'LISTEN other' : 'LISTEN Jobs');
  client.on('notification', ({ payload }) => received.push(`${i}: ${payload}`));
}
const [first, second, third] = clients;
await second.query('UNLISTEN *');
await third.query("NOTIFY jobs, 'one'");
await sleep(100);
assert.deepEqual(received, ['0: one']);

await assert.rejects(first.query('SELECT pg_advisory_lock($1)', [1]), /rejects advisory locks/);
await assert.rejects(first.query('SET search_path = other'), /use SET LOCAL/);
await assert.rejects(first.query('SELECT lastval()'), /use RETURNING/);
await first.query("SELECT set_config('a.b', lower('C'), true)");
await assert.rejects(first.query("SELECT set_config('a.b', lower('C'), false)"), /use SET LOCAL/);
const tenant = new pg.Client({ host: 'db', user: 'postgres', options: '-c search_path=other' });
await assert.rejects(tenant.connect(), /rejects options=/);

const both = [first.query('SELECT 1 / $1::int', [0]), second.query('SELECT $1::int AS v', [7])];
assert.deepEqual((await Promise.allSettled(both))[1].value.rows, [{ v: 7 }]);

await second.query('BEGIN; UPDATE account SET balance = 7');
await second.end();
assert.deepEqual((await first.query(balance)).rows, [{ balance: 0 }]);
process.exit(0);
