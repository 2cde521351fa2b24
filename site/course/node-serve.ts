/** Serves a built course for tests and benchmarks. Workers do not start in a page from a disk. */
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.wasm': 'application/wasm',
};

export interface ServedCourse {
  /** The address of the page. */
  readonly url: string;
  close(): void;
}

/** @param site the folder that was passed to `writeCourse` */
export async function serveCourse(site: string): Promise<ServedCourse> {
  const server = createServer(({ url = '' }, response) => {
    const file = path.join(site, new URL(url, 'http://localhost').pathname);
    readFile(file).then(
      (content) => response.setHeader('content-type', TYPES[path.extname(file)] ?? '').end(content),
      () => response.writeHead(404).end(),
    );
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}/course/index.html`,
    close: () => server.close().closeAllConnections(),
  };
}
