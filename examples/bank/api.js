// An ordinary HTTP service on Postgres. It has a bug, which bank.scenario.ts finds.
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool().on('error', (error) => console.error(error.message));

async function balance() {
  const { rows } = await pool.query('SELECT balance FROM account WHERE id = 1');
  return rows[0].balance;
}

// Deposits wait for each other, so that none of them overwrites another.
let previous = Promise.resolve();

function deposit() {
  const current = previous.then(async () => {
    await pool.query('UPDATE account SET balance = $1 WHERE id = 1', [(await balance()) + 1]);
  });
  previous = current.catch(() => {});
  return current;
}

const server = createServer((request, response) => {
  (request.method === 'POST' ? deposit() : balance()).then(
    (result) => response.end(JSON.stringify(result)),
    () => response.writeHead(500).end(),
  );
}).listen(process.env.PORT);

process.on('SIGTERM', () => server.close(() => pool.end()));
