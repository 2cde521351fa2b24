const REQUEST = /^([A-Z]{3,10}) (\/[!-~]*|\*) HTTP\/1\.[01]\r\n/;
const RESPONSE = /^HTTP\/1\.[01] (\d{3})/;
/** A path segment that looks like an identifier: it has a digit, and is not a version like `v1`. */
const IDENTIFIER = /\/(?!v\d+(?:\/|$))[^/]*\d[^/]*/g;
const MAX_PATH_LENGTH = 40;

/**
 * Returns the message type for a piece of a TCP stream, by which traces, views and fault rules name
 * it: `POST /orders/:id` or `HTTP 201` if it starts an HTTP message, and otherwise `tcp`.
 */
export function labelOf(data: string): string {
  const [, status] = RESPONSE.exec(data) ?? [];
  if (status !== undefined) return `HTTP ${status}`;
  const [, method, target] = REQUEST.exec(data) ?? [];
  if (target === undefined) return 'tcp';
  const path = target.split('?')[0]!.replace(IDENTIFIER, '/:id');
  return `${method} ${path.slice(0, MAX_PATH_LENGTH)}`;
}

/** A Redis command: an array of bulk strings, of which the first is the command's name. */
const REDIS_COMMAND = /^\*\d+\r\n\$\d+\r\n([A-Za-z][\w.]{1,24})\r\n/;
/** Postgres' messages Query and Parse: a letter, a 32-bit length, for Parse a name, and the SQL. */
// oxlint-disable-next-line no-control-regex
const POSTGRES_STATEMENT = /^(?:Q\0[^]{3}|P\0[^]{3}[^\0]*\0)\s*([A-Za-z]{2,12})\b([^\0]*)/;
const TABLE = /(?:^|\b(?:from|into|table(?: if(?: not)? exists)?))\s+([\w."]{1,40})/i;

/**
 * Returns the message type for a piece of a TCP stream that starts a statement of Postgres or a
 * command of Redis, such as `SQL UPDATE account` or `REDIS SET`.
 */
export function databaseLabelOf(data: string): string | undefined {
  const [, command] = REDIS_COMMAND.exec(data) ?? [];
  if (command !== undefined) return `REDIS ${command.toUpperCase()}`;
  const [, verb, rest = ''] = POSTGRES_STATEMENT.exec(data) ?? [];
  if (verb === undefined) return undefined;
  const [, table] = TABLE.exec(/^update$/i.test(verb) ? rest : `,${rest}`) ?? [];
  return `SQL ${verb.toUpperCase()}${table === undefined ? '' : ` ${table.replaceAll('"', '')}`}`;
}
