// The messages of the Postgres protocol. Each has a letter for its type, a length and a body.

export function encode({ type, body }) {
  const head = Buffer.alloc(5, type);
  head.writeInt32BE(body.length + 4, 1);
  return Buffer.concat([head, body]);
}

/** Returns the complete messages at the start of `bytes`, and the bytes that follow them. */
export function split(bytes) {
  const messages = [];
  let rest = bytes;
  while (rest.length >= 5 && rest.length > rest.readInt32BE(1)) {
    const end = rest.readInt32BE(1) + 1;
    messages.push({ type: rest.toString('latin1', 0, 1), body: rest.subarray(5, end) });
    rest = rest.subarray(end);
  }
  return { messages, rest };
}

/** Returns the strings in a body. */
export const fieldsOf = (body) => body.toString().split('\0');

/** AuthenticationOk, BackendKeyData and ReadyForQuery. */
const WELCOME = [
  { type: 'R', body: Buffer.alloc(4) },
  { type: 'K', body: Buffer.alloc(8) },
  { type: 'Z', body: Buffer.from('I') },
];

/** The settings of a startup message that do not change the results of ordinary queries. */
const HARMLESS = /^((user|database|(fallback_)?application_name)=|client_encoding='?utf-?8)/i;

/** Replies to a startup message. Rejects settings, which would apply to all connections. */
function greet(socket, { body }) {
  const fields = fieldsOf(body.subarray(4));
  const settings = fields.flatMap((name, i) =>
    name && i % 2 === 0 ? `${name}=${fields[i + 1]}` : [],
  );
  const setting = settings.find((one) => !HARMLESS.test(one));
  if (setting === undefined) return socket.write(Buffer.concat(WELCOME.map(encode)));
  const message = `all connections share one session, so this database rejects ${setting}`;
  console.error(message);
  return socket.end(encode({ type: 'E', body: Buffer.from(`SFATAL\0C0A000\0M${message}\0\0`) }));
}

/** Accepts any user, and yields the client's requests until it disconnects. */
export async function* requestsOf(socket) {
  // The startup message has no type, so it gets one here.
  let unread = Buffer.from('?');
  try {
    for await (const data of socket) {
      const { messages, rest } = split(Buffer.concat([unread, data]));
      unread = rest;
      for (const message of messages) {
        if (message.type === 'X') return;
        if (message.type === '?') greet(socket, message);
        else yield message;
      }
    }
  } catch {
    // A connection that breaks ends like one that is closed.
  }
}

/** Adds a prefix to the name of the prepared statement that a request refers to. */
export function withOwnName({ type, body }, prefix) {
  // Describe (D) and Close (C) refer to a statement (S) or a portal. Bind (B) names a portal first.
  const afterKind = body.toString('latin1', 0, 1) === 'S' ? 1 : undefined;
  const at = { P: 0, B: body.indexOf(0) + 1, D: afterKind, C: afterKind }[type];
  if (at === undefined || body[at] === 0) return { type, body };
  const parts = [body.subarray(0, at), Buffer.from(prefix), body.subarray(at)];
  return { type, body: Buffer.concat(parts) };
}
