import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ExitCode } from '../../../report/exit-code.ts';
import { openInBrowser } from './open-in-browser.ts';
import { print } from '../../terminal/output.ts';

const LOOPBACK = '127.0.0.1';

/**
 * Serves one page on the loopback interface until interrupted. It checks the Host header, so that
 * other websites cannot read the page through DNS rebinding.
 */
export async function servePage(
  html: string,
  interrupted: AbortSignal,
  isOpened: boolean,
): Promise<number> {
  const server = createServer((request, response) => {
    const { port } = server.address() as AddressInfo;
    const isOurs = [`${LOOPBACK}:${port}`, `localhost:${port}`].includes(
      request.headers.host ?? '',
    );
    if (!isOurs || request.method !== 'GET' || request.url !== '/') {
      response.writeHead(isOurs ? 404 : 403).end();
      return;
    }
    const headers = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' };
    response.writeHead(200, headers).end(html);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, LOOPBACK, resolve);
  });
  const url = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}/`;
  print(`${url}   (press Ctrl-C to stop)`);
  if (isOpened) openInBrowser(url);
  if (!interrupted.aborted) {
    await new Promise((resolve) => interrupted.addEventListener('abort', resolve));
  }
  server.closeAllConnections();
  server.close();
  return ExitCode.asExpected;
}
