// Serves the folder data/ with PGlite, which is Postgres compiled to WebAssembly. PGlite has one
// session, so the connections take turns with it, one transaction at a time. Each has its own
// prepared statements and notifications. These limits remain:
// - A transaction that waits for another connection never ends.
// - State that belongs to a session is rejected, such as `SET`, temporary tables and the options of
//   a connection. The server sees only the text of a query, so it misses a stored function's SET.
// - A `LISTEN` takes effect even if its transaction is rolled back.
// - PGlite never calls fsync, so set `world: { disk: 'perfect' }` if this node may crash.
import { createServer } from 'node:net';
import { PGlite } from '@electric-sql/pglite';
import { encode, fieldsOf, requestsOf, split, withOwnName } from './wire.js';

/** The statements whose effect outlasts a transaction, and would reach the other connections. */
const UNSUPPORTED = [
  [/\bpg_(try_)?advisory_lock(_shared)?\s*\(/i, 'advisory locks; use pg_advisory_xact_lock'],
  [/(^|;)\s*SET\s+(?!\s|(LOCAL|TRANSACTION|CONSTRAINTS)\b)/i, 'SET; use SET LOCAL'],
  [
    /\bset_config\s*\((?!([^()]|\([^()]*\))*,\s*true\s*\))/i,
    'settings of a session; use SET LOCAL',
  ],
  [/\bTEMP(ORARY)?\s+TABLE\b(?![^;]*ON COMMIT DROP)/i, 'temporary tables without ON COMMIT DROP'],
  [/(^|;)\s*(PREPARE|DEALLOCATE|DISCARD)\b/i, 'PREPARE, DEALLOCATE and DISCARD'],
  [/\b(lastval|currval)"?\s*\(/i, 'lastval and currval; use RETURNING'],
  [/\b(setseed|pg_backend_pid)"?\s*\(/i, 'setseed and pg_backend_pid'],
  [/\bTEMP(ORARY)?\s+(RECURSIVE\s+)?(VIEW|SEQUENCE)\b|\bpg_temp\b/i, 'temporary objects'],
  [/(?<!\b(INSERT|MERGE)\s+)\bINTO\s+TEMP(ORARY)?\s+(?!FROM\b)\w/i, 'SELECT INTO TEMP'],
  [/\bCURSOR\s+WITH\s+HOLD\b/i, 'cursors WITH HOLD'],
];

/** Matches strings, function bodies and comments, whose text is not a statement. */
const QUOTED = /'[^']*'|(\$\w*\$)[^]*?\1|--.*|\/\*[^]*?\*\//g;

const db = await PGlite.create('data');

/** The channels on which each socket listens. */
const channels = new Map();
let lastTurn = Promise.resolve();
let connections = 0;

/** Waits for the session, and returns the function that passes it on. */
function takeTurn() {
  const note = 'a connection waits, because this database runs one transaction at a time';
  const timer = setTimeout(() => console.error(note), 1000);
  return new Promise((resolve) => {
    lastTurn = lastTurn.then(() => new Promise((endTurn) => resolve(endTurn)));
  }).finally(() => clearTimeout(timer));
}

/** Returns the SQL to run in place of a client's, and updates the channels of that client. */
function adapt(sql, own) {
  const bare = sql.replaceAll(QUOTED, ' ');
  const [, feature] = UNSUPPORTED.find(([pattern]) => pattern.test(bare)) ?? [];
  if (feature !== undefined) {
    const message = `all connections share one session, so this database rejects ${feature}`;
    // The client may swallow the error, so the report gets it too.
    console.error(message);
    // A syntax error aborts the transaction as any error would. `reworded` then fixes its text.
    return `'${message}'`;
  }
  const listens = bare.matchAll(/(?:^|;)\s*(UN)?LISTEN\s+(?:"([^"]*)"|([^\s;]+))/gi);
  for (const [, un, quoted, plain] of listens) {
    if (plain === '*') own.clear();
    else if (un) own.delete(quoted ?? plain.toLowerCase());
    else own.add(quoted ?? plain.toLowerCase());
  }
  // The session must keep listening for the other connections.
  return sql.replaceAll(/(?<=(^|;)\s*UNLISTEN\s+)("[^"]*"|[^\s;]+)/gi, 'no_channel');
}

/** Applies `adapt` to a Query (Q) or a Parse (P), in which the SQL follows a name. */
function withAdaptedSql({ type, body }, own) {
  if (type !== 'Q' && type !== 'P') return { type, body };
  const start = type === 'P' ? body.indexOf(0) + 1 : 0;
  const end = body.indexOf(0, start);
  const sql = Buffer.from(adapt(body.toString('utf8', start, end), own));
  return { type, body: Buffer.concat([body.subarray(0, start), sql, body.subarray(end)]) };
}

/** Runs a request and sends its replies. Returns true if it has ended a transaction. */
async function execute(request, socket) {
  const bytes = await db.execProtocolRaw(encode(request), { syncToFs: false });
  // After an error, PGlite reports ReadyForQuery (Z) early. Postgres does so only at the Sync (S).
  const isLast = 'QSFcf'.includes(request.type);
  const messages = split(Buffer.from(bytes)).messages.filter(({ type }) => isLast || type !== 'Z');
  for (const reply of messages) {
    if (reply.type === 'A') notify(reply);
    else socket.write(encode(reply.type === 'E' ? reworded(reply) : reply));
  }
  return messages.some(({ type, body }) => type === 'Z' && body.toString() === 'I');
}

function reworded({ type, body }) {
  const rejection = /C42601.Msyntax error at or near "'(all connections share [^']*)'"/;
  return { type, body: Buffer.from(body.toString().replace(rejection, 'C0A000\0M$1')) };
}

function notify(notification) {
  const [channel] = fieldsOf(notification.body.subarray(4));
  for (const [socket, own] of channels) if (own.has(channel)) socket.write(encode(notification));
}

async function serve(socket) {
  const prefix = `${connections++}:`;
  const own = new Set();
  let endTurn;
  channels.set(socket, own);
  for await (const request of requestsOf(socket)) {
    endTurn ??= await takeTurn();
    if (await execute(withOwnName(withAdaptedSql(request, own), prefix), socket)) {
      endTurn();
      endTurn = undefined;
    }
  }
  channels.delete(socket);
  if (endTurn === undefined) return;
  // A Sync (S) alone would commit the unfinished requests, so an invalid Parse aborts them first.
  await execute({ type: 'P', body: Buffer.from('\0disconnected\0\0\0') }, socket);
  await execute({ type: 'S', body: Buffer.alloc(0) }, socket);
  await db.exec('ROLLBACK');
  endTurn();
}

createServer((socket) => void serve(socket.on('error', () => {}))).listen(5432);
