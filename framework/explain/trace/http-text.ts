/** Parses the HTTP message that a TCP segment of a Node.js program starts. */

export interface HttpText {
  /** The request line or the status line. */
  readonly start: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The part of the body that the segment contains. */
  readonly body: string;
}

/** Returns undefined if the payload is not a segment with a complete HTTP head. */
export function httpOf(payload: unknown): HttpText | undefined {
  const data = (payload as { data?: unknown } | null | undefined)?.data;
  if (typeof data !== 'string' || !/^(HTTP\/1\.\d \d{3}|[A-Z]+ \S+ HTTP\/1\.\d\r)/.test(data)) {
    return undefined;
  }
  const end = data.indexOf('\r\n\r\n');
  if (end === -1) return undefined;
  const [start = '', ...lines] = data.slice(0, end).split('\r\n');
  const headers = lines.map((line) => {
    const colon = line.indexOf(':');
    return [line.slice(0, colon), line.slice(colon + 1).trim()] as const;
  });
  // Another message may follow in the same segment.
  const [, length = Infinity] = headers.find(([name]) => /^content-length$/i.test(name)) ?? [];
  const body = data.slice(end + 4, end + 4 + Number(length));
  const isChunked = lines.some((line) => /^transfer-encoding: *chunked/i.test(line));
  // Each chunk starts with a line that holds its size.
  return { start, headers, body: isChunked ? body.replaceAll(/(^|\r\n)[\da-f]+\r\n/gi, '') : body };
}
