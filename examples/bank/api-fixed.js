// The service of api.js without its bug.
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool().on('error', (error) => console.error(error.message));

async function balance() {
  const { rows } = await pool.query('SELECT balance FROM account WHERE id = 1');
  return rows[0].balance;
}

// One statement reads and writes the balance, so no other instance can come in between.
async function deposit() {
  await pool.query('UPDATE account SET balance = balance + 1 WHERE id = 1');
}

const server = createServer((request, response) => {
  (request.method === 'POST' ? deposit() : balance()).then(
    (result) => response.end(JSON.stringify(result)),
    () => response.writeHead(500).end(),
  );
}).listen(process.env.PORT);

process.on('SIGTERM', () => server.close(() => pool.end()));
