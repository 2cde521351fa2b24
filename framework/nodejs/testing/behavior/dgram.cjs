const dgram = require('node:dgram');
const { once } = require('node:events');
const { run, codeOf, watch, event } = require('./cases.cjs');

const HOST = '127.0.0.1';
const server = dgram.createSocket('udp4', (data, from) =>
  server.send(data, from.port, from.address),
);

void run({
  async 'an echo'(log) {
    await event(watch(server, 'listening close', log).bind(0, HOST), 'listening');
    const client = dgram.createSocket('udp4');
    const { port } = server.address();
    log(await new Promise((done) => client.send('hello', 1, 3, port, HOST, (_, n) => done(n))));
    const [data, from] = await once(client, 'message');
    log(String(data), from.address, from.family, from.size, from.port === port);
    await event(client.close(), 'close');
  },
  async 'a connected socket'(log) {
    const client = dgram.createSocket('udp4');
    log(codeOf(() => client.remoteAddress()));
    await new Promise((resolve) => client.connect(server.address().port, HOST, resolve));
    client.send(['a', Buffer.from('b')]);
    log(
      String(await event(client, 'message')),
      codeOf(() => client.connect(1)),
    );
    client.close();
  },
  async errors(log) {
    const { port } = server.address();
    const second = dgram.createSocket('udp4').bind(port, HOST);
    log((await event(second, 'error')).code);
    second.close();
    log((await new Promise((done) => server.send(Buffer.alloc(70_000), port, HOST, done))).code);
    log(
      codeOf(() => server.bind(0)),
      codeOf(() => dgram.createSocket('tcp')),
    );
    server.close();
    log(codeOf(() => server.send('x', port, HOST)));
  },
});
