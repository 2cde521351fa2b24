// Runs named cases one after another. Each prints what it observed, on one line.
const net = require('node:net');
const { inspect } = require('node:util');

exports.sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
exports.codeOf = (work) => {
  try {
    return work();
  } catch (error) {
    return error.code ?? error.name;
  }
};
/** Logs the name of each of the given events, with the code of an error. */
exports.watch = (emitter, names, log) => {
  for (const name of names.split(' ')) {
    emitter.on(name, (value) => log(name === 'error' ? `error ${value.code}` : name));
  }
  return emitter;
};
exports.event = (emitter, name) => new Promise((resolve) => emitter.once(name, resolve));

/** Starts a server, and passes both ends of a connection to `use`. */
exports.withPair = async (options, use) => {
  const { event } = exports;
  const server = net.createServer(options).listen(0, '127.0.0.1');
  await event(server, 'listening');
  const client = net.connect({ ...options, port: server.address().port, host: '127.0.0.1' });
  const [peer] = await Promise.all([event(server, 'connection'), event(client, 'connect')]);
  await use(client, peer, server);
  client.destroy();
  peer.destroy();
  await event(server.close(), 'close');
};

exports.run = async (cases) => {
  for (const [name, observe] of Object.entries(cases)) {
    const seen = [];
    await observe((...values) => void seen.push(...values));
    console.log(`${name}: ${inspect(seen, { depth: 5, breakLength: Infinity, compact: true })}`);
  }
  console.log('done');
};
