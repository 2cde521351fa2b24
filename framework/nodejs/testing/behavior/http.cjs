const http = require('node:http');
const net = require('node:net');
const { text } = require('node:stream/consumers');
const { gzipSync } = require('node:zlib');
const { run, watch, event } = require('./cases.cjs');

const routes = {
  async '/echo'(request, response) {
    const { method, headers } = request;
    const body = await text(request);
    response.setHeader('set-cookie', ['a=1', 'b=2']);
    response.end(
      JSON.stringify([method, headers['content-type'], headers['content-length'], body]),
    );
  },
  '/port': (request, response) => response.end(String(request.socket.remotePort)),
  '/hang-up': (request) => request.socket.destroy(),
  '/cut': (request, response) => response.write('part', () => request.socket.end()),
  '/never'() {},
  '/moved': (request, response) => response.writeHead(303, { location: '/echo' }).end(),
  '/empty': (request, response) => response.writeHead(204).end(),
  '/gzip': (request, response) =>
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('unpacked')),
};
const server = http.createServer((request, response) => routes[request.url](request, response));
server.on('upgrade', (request, socket) =>
  socket.end('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\nraw'),
);
const url = (path) => `http://127.0.0.1:${server.address().port}${path}`;
const get = async (path, options = {}) =>
  text(await event(http.get(url(path), options), 'response'));
const failure = (error) => [error.name, error.message, error.cause?.code];
const EVENTS = 'socket finish response error close';
/** On a busy machine, a timeout can precede the event `finish`. */
const WITHOUT_FINISH = 'socket response error close';

// oxlint-disable-next-line typescript/no-misused-promises -- A rejection should end the program.
server.listen(0, '127.0.0.1', () =>
  run({
    async 'a request from start to end'(log) {
      const request = watch(http.request(url('/echo'), { method: 'PUT' }), EVENTS, log);
      request.write('in ');
      const response = await event(request.end('chunks'), 'response');
      log(
        response.rawHeaders.filter((_, i) => i % 2 === 0),
        await text(response),
      );
      log(Math.abs(Date.parse(response.headers.date) - Date.now()) < 60_000);
      log(server instanceof net.Server, server instanceof http.Server);
    },
    async 'connections are reused unless there is no agent'(log) {
      const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
      const ports = await Promise.all([get('/port', { agent }), get('/port', { agent })]);
      log(ports[0] === ports[1], (await get('/port', { agent: false })) === ports[0]);
    },
    async 'the server hangs up'(log) {
      await event(watch(http.get(url('/hang-up')), EVENTS, log), 'close');
    },
    async 'a response is cut off'(log) {
      const response = await event(http.get(url('/cut')), 'response');
      await event(watch(response.resume(), 'aborted end error close', log), 'close');
    },
    async 'a timeout and an abort'(log) {
      const request = watch(http.get(url('/never'), { timeout: 10 }), WITHOUT_FINISH, log);
      await event(request, 'timeout');
      await event(request.destroy(), 'close');
      const signal = AbortSignal.timeout(5);
      log((await event(http.get(url('/never'), { signal }), 'error')).code);
    },
    async 'an upgrade and a malformed request'(log) {
      const request = http.get(url('/'), { headers: { connection: 'upgrade', upgrade: 'x' } });
      const [socket, head] = await new Promise((resolve) => {
        request.on('upgrade', (_response, ...rest) => resolve(rest));
      });
      log(head + (await text(socket)));
      log(await text(net.connect(server.address().port, '127.0.0.1').end('nonsense\r\n\r\n')));
    },
    async 'fetch sends bodies'(log) {
      for (const body of ['é', new URLSearchParams({ a: 1 }), new Uint8Array([65]), undefined]) {
        log(await (await fetch(url('/echo'), { method: 'POST', body })).json());
      }
      const response = await fetch(new Request(url('/echo'), { method: 'PUT', body: 'own' }));
      log(response.ok, response.statusText, response.headers.getSetCookie(), await response.json());
    },
    async 'fetch follows redirects and decodes'(log) {
      const moved = await fetch(url('/moved'), { method: 'POST', body: 'lost' });
      log(moved.redirected, moved.url === url('/echo'), await moved.json());
      log((await fetch(url('/moved'), { redirect: 'manual' })).status);
      log((await fetch(url('/empty'))).body, await (await fetch(url('/gzip'))).text());
    },
    async 'fetch fails'(log) {
      log(await fetch(url('/hang-up')).catch(failure));
      log(
        await fetch(url('/cut'))
          .then((response) => response.text())
          .catch(failure),
      );
      log(await fetch(url('/never'), { signal: AbortSignal.timeout(5) }).catch(failure));
      log(await fetch('/relative').catch(failure));
    },
    async 'a closed server refuses'(log) {
      const closed = url('/echo').replace('127.0.0.1', '127.0.0.2');
      server.close().closeAllConnections();
      await event(server, 'close');
      log(await fetch(closed).catch(failure));
    },
  }),
);
