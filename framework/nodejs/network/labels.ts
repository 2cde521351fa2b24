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
