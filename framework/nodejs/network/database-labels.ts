/** Recognizes the requests of Postgres and Redis clients, so that traces can show them. */

/** A request at the start of a piece of a TCP stream. */
export interface DatabaseRequest {
  /** The message type, such as `SQL UPDATE account` or `REDIS SET`. */
  readonly type: string;
  /** The statement with its parameters, or the command with its arguments. */
  readonly query: string;
}

const MAX_QUERY_LENGTH = 300;

/** A Redis command: an array of bulk strings, of which the first is the command's name. */
const REDIS_COMMAND = /^\*(\d+)\r\n\$\d+\r\n([A-Za-z][\w.]{1,24})\r\n/;
const VERB = /^\s*([A-Za-z]{2,12})\b([^]*)/;
const TABLE = /(?:^|\b(?:from|into|table(?: if(?: not)? exists)?))\s+([\w."]{1,40})/i;

/** @param data bytes, as a string in the encoding latin1 */
export function databaseRequestOf(data: string): DatabaseRequest | undefined {
  const request = redisRequestOf(data) ?? postgresRequestOf(data);
  if (request === undefined) return undefined;
  const query = Buffer.from(request.query.slice(0, MAX_QUERY_LENGTH), 'latin1').toString();
  return { type: request.type, query };
}

function redisRequestOf(data: string): DatabaseRequest | undefined {
  const [start, count, name] = REDIS_COMMAND.exec(data) ?? [];
  if (start === undefined) return undefined;
  const words = [name];
  const header = /\$(\d+)\r\n/y;
  header.lastIndex = start.length;
  for (let found; words.length < Number(count) && (found = header.exec(data));) {
    words.push(data.slice(header.lastIndex, header.lastIndex + Number(found[1])));
    header.lastIndex += Number(found[1]) + '\r\n'.length;
  }
  return { type: `REDIS ${name!.toUpperCase()}`, query: words.join(' ') };
}

/** Reads the messages Query, Parse and Bind. Each is a letter, a 32-bit length and its fields. */
function postgresRequestOf(data: string): DatabaseRequest | undefined {
  if (!'QPB'.includes(data[0] ?? '-') || data[1] !== '\0') return undefined;
  const bytes = Buffer.from(data, 'latin1');
  let sql: string | undefined;
  let parameters: string[] = [];
  for (let at = 0; at + 5 < bytes.length && data[at] !== 'E';) {
    const end = at + 1 + bytes.readUInt32BE(at + 1);
    const [first = '', second = ''] = data.slice(at + 5, end).split('\0', 2);
    if (data[at] === 'Q') sql ??= first;
    else if (data[at] === 'P') sql ??= second;
    else if (data[at] === 'B') {
      // A Bind without a Parse runs a statement that the client has prepared before.
      sql ??= `EXECUTE ${second}`;
      parameters = parametersOf(bytes.subarray(at + 7 + first.length + second.length, end));
    }
    at = end;
  }
  const [, verb, rest = ''] = VERB.exec(sql ?? '') ?? [];
  if (verb === undefined) return undefined;
  const [, table] = TABLE.exec(/^(update|execute)$/i.test(verb) ? rest : `,${rest}`) ?? [];
  const type = `SQL ${verb.toUpperCase()} ${table?.replaceAll('"', '') ?? ''}`.trim();
  const values = parameters.length > 0 ? ` [${parameters.join(', ')}]` : '';
  return { type, query: sql!.replaceAll(/[ \t\r\n]+/g, ' ').trim() + values };
}

/** Returns the values of a Bind message. `fields` starts at the number of format codes. */
function parametersOf(fields: Buffer): string[] {
  const values: string[] = [];
  if (fields.length < 2) return values;
  let at = 2 + 2 * fields.readUInt16BE(0) + 2;
  const count = at <= fields.length ? fields.readUInt16BE(at - 2) : 0;
  while (values.length < count && at + 4 <= fields.length) {
    const length = fields.readInt32BE(at);
    at += 4 + Math.max(length, 0);
    values.push(length < 0 ? 'NULL' : fields.toString('latin1', at - length, at));
  }
  return values;
}
