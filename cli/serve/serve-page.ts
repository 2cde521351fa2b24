import { randomBytes } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { openInBrowser } from './open-in-browser.ts';
import { print } from '../terminal/output.ts';
import { setIdle } from '../terminal/progress.ts';

const LOOPBACK = '127.0.0.1';

/** Matches this machine's Host header. Any port is accepted, because the port may be forwarded. */
const LOCAL_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;

const NOT_FOUND =
  'There is no page here. Open the whole URL that Faultlab has printed in the terminal, ' +
  'including its last slash.\n';

/** The maximum size of a request, in bytes. A request may hold a whole plan. */
const MAX_BODY_BYTES = 64 * 2 ** 20;

/**
 * The functions that a page may call, by their paths relative to the page. Each receives the JSON
 * of a POST, and returns JSON. `cancelled` is aborted if the page gives up on the request.
 */
export type Endpoints = Readonly<
  Record<string, (body: unknown, cancelled: AbortSignal) => Promise<unknown>>
>;

/**
 * Serves one page on the loopback interface until interrupted. The page's URL contains a random
 * token, which keeps out the other users of this machine. The Host header is checked, so that other
 * websites cannot read the page through DNS rebinding.
 * @param endpoints they accept a POST only from the page's own origin
 */
export async function servePage(
  page: () => string,
  interrupted: AbortSignal,
  isOpened: boolean,
  endpoints: Endpoints = {},
): Promise<number> {
  const root = `/${randomBytes(16).toString('hex')}/`;
  const routes = new Map(Object.entries(endpoints).map(([path, f]) => [root + path, f]));
  const server = createServer((request, response) => {
    const { method, url = '', headers } = request;
    const isOwnHost = LOCAL_HOST.test(headers.host ?? '');
    const endpoint = method === 'POST' ? routes.get(url) : undefined;
    if (!isOwnHost || (endpoint !== undefined && headers.origin !== `http://${headers.host}`))
      response.writeHead(403).end(`Open this page at localhost or ${LOOPBACK}.\n`);
    else if (endpoint !== undefined) void callEndpoint(endpoint, request, response);
    else if (method === 'GET' && url.split('?')[0] === root) send(response, 'text/html', page());
    else response.writeHead(404, { 'content-type': 'text/plain' }).end(NOT_FOUND);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, LOOPBACK, resolve);
  });
  const url = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}${root}`;
  print(`${url}   (press Ctrl-C to stop)`);
  setIdle(true);
  if (isOpened) openInBrowser(new URL(url));
  if (!interrupted.aborted) {
    await new Promise((resolve) => interrupted.addEventListener('abort', resolve));
  }
  server.closeAllConnections();
  server.close();
  return ExitCode.asExpected;
}

async function callEndpoint(
  endpoint: Endpoints[string],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const cancelled = new AbortController();
  response.on('close', () => response.writableEnded || cancelled.abort());
  let body: unknown;
  try {
    body = await readJson(request);
  } catch {
    response.writeHead(400).end();
    return;
  }
  send(response, 'application/json', JSON.stringify(await endpoint(body, cancelled.signal)));
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) throw new RangeError('the request is too large');
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString());
}

function send(response: ServerResponse, type: string, content: string): void {
  const headers = { 'content-type': `${type}; charset=utf-8`, 'cache-control': 'no-store' };
  response.writeHead(200, headers).end(content);
}
