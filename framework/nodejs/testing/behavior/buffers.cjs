const { run, sleep, watch, event, withPair } = require('./cases.cjs');

// This exceeds the buffers of Linux, which hold a few MB on loopback.
const LARGE = Buffer.alloc(16 << 20);
const outcome = (log, name) => (error) => log(`${name}: ${error?.code}`);

void run({
  'destroy drops the rest of a write': (log) =>
    withPair({}, async (client, peer) => {
      watch(client, 'drain error close', log).write(LARGE, outcome(log, 'first'));
      client.write('queued', outcome(log, 'second'));
      client.destroy();
      await Promise.all([event(client, 'close'), event(peer.resume(), 'end')]);
      log(peer.bytesRead > 0, peer.bytesRead < LARGE.length);
    }),
  'a reset calls a waiting write back': (log) =>
    withPair({}, async (client, peer) => {
      watch(client, 'drain error close', log).write(LARGE, outcome(log, 'write'));
      await sleep(20);
      peer.resetAndDestroy();
      await event(client, 'close');
    }),
  'a reset fails the waiting write of a socket that no longer reads': (log) =>
    withPair({ allowHalfOpen: true }, async (client, peer) => {
      peer.end();
      await event(client.resume(), 'end');
      watch(client, 'drain error close', log).write(LARGE, outcome(log, 'write'));
      await sleep(20);
      peer.destroy();
      await event(client, 'close');
    }),
  'a write that does not advance is idle': (log) =>
    withPair({}, async (client) => {
      client.write(LARGE);
      await event(client.setTimeout(20), 'timeout');
      log(client.writableLength);
    }),
});
