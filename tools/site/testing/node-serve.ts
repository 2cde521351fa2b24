/** Serves a built site for tests and benchmarks. Its scripts do not run in a page from a disk. */
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css',
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.wasm': 'application/wasm',
};

export interface ServedSite {
  /** The address of the site's root, with a final slash. */
  readonly url: string;
  /** Replies to all further requests with an error, such as 503. */
  failWith(status: number): void;
  close(): void;
}

/** Serves the files of a folder on the loopback interface. */
export async function serveSite(site: string): Promise<ServedSite> {
  let error: number | undefined;
  const server = createServer(({ url = '' }, response) => {
    if (error !== undefined) return void response.writeHead(error).end('The server has failed.');
    const file = path.join(
      site,
      new URL(url, 'http://localhost').pathname.replace(/\/$/, '/index.html'),
    );
    // `vite preview` and many hosts send this header, which affects the course's offline copy.
    response.setHeader('vary', 'Origin');
    readFile(file).then(
      (content) => response.setHeader('content-type', TYPES[path.extname(file)] ?? '').end(content),
      () => response.writeHead(404).end(),
    );
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}/`,
    failWith: (status) => void (error = status),
    close: () => server.close().closeAllConnections(),
  };
}
