const net = require('node:net');
const { buffer, text } = require('node:stream/consumers');
const { run, sleep, codeOf, watch, event, withPair } = require('./cases.cjs');

const HOST = '127.0.0.1';
const EVENTS = 'connect ready end finish error close';

void run({
  async 'an echo from start to end'(log) {
    const server = net.createServer((socket) => socket.pipe(socket)).listen(0, HOST);
    log(server.address());
    await event(server, 'listening');
    const client = watch(net.connect(server.address().port, HOST), EVENTS, log);
    log(client.readyState, client.pending);
    let echoed = '';
    client.on('data', (chunk) => (echoed += chunk)).end('hello');
    log(await event(client, 'close'), echoed, client.bytesRead, client.bytesWritten);
    await event(server.close(), 'close');
  },
  async 'a refused connection'(log) {
    const server = net.createServer().listen(0, HOST);
    await event(server, 'listening');
    const { port } = server.address();
    await event(server.close(), 'close');
    const client = watch(net.connect(port, HOST), EVENTS, log);
    const error = await event(client, 'error');
    log(error.message.replace(port, 'PORT'), error.errno, error.syscall);
    log(await event(client, 'close'));
  },
  'addresses and a port in use': (log) =>
    withPair({}, async (client, peer, server) => {
      log(client.remotePort === peer.localPort, client.localPort === peer.remotePort);
      log(peer.remoteAddress, peer.remoteFamily, client instanceof net.Socket, server.listening);
      const error = await event(net.createServer().listen(peer.localPort, HOST), 'error');
      log(
        error.code,
        error.syscall,
        codeOf(() => server.listen(0)),
      );
      log(codeOf(() => net.connect(70_000)));
    }),
  'a half-open connection': (log) =>
    withPair({ allowHalfOpen: true }, async (client, peer) => {
      await event(client.end('question') && peer.resume(), 'end');
      log(peer.readyState);
      peer.end('reply');
      log(await text(client));
    }),
  'a write after the peer has ended': (log) =>
    withPair({}, async (client, peer) => {
      peer.end();
      await event(client.resume(), 'close');
      log(await new Promise((resolve) => client.write('late', (error) => resolve(error.code))));
    }),
  'a reset': (log) =>
    withPair({}, async (client, peer) => {
      peer.resetAndDestroy();
      log(await event(watch(client, EVENTS, log), 'close'));
    }),
  'a destroyed peer ends the stream': (log) =>
    withPair({}, async (client, peer) => {
      peer.destroy();
      log(await event(watch(client, EVENTS, log), 'close'));
    }),
  'an idle timeout leaves the socket open': (log) =>
    withPair({}, async (client) => {
      await event(client.setTimeout(5), 'timeout');
      log(client.readyState, client.timeout);
    }),
  'a paused reader holds up the writer': (log) =>
    withPair({}, async (client, peer) => {
      const block = Buffer.from(Array.from({ length: 65_536 }, (_, i) => i % 251));
      let count = 0;
      while (client.writableLength === 0) {
        client.write(block);
        if (++count % 8 === 0) await sleep(1);
      }
      client.end();
      log((await buffer(peer)).equals(Buffer.concat(Array(count).fill(block))));
    }),
  'a server closes after its last connection': (log) =>
    withPair({}, async (client, peer, server) => {
      server.close(() => log('closed'));
      await sleep(5);
      log('still open');
      await event(client.end() && server, 'close');
      log(await new Promise((resolve) => server.close((error) => resolve(error.code))));
    }),
});
