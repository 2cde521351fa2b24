const crypto = require('node:crypto');
const { lookup } = require('node:dns/promises');
const { createInterface } = require('node:readline');
const { Readable, PassThrough } = require('node:stream');
const { text, buffer } = require('node:stream/consumers');
const { promisify } = require('node:util');
const zlib = require('node:zlib');
const { run, codeOf, sleep, watch, event } = require('./cases.cjs');

void run({
  async 'a late LF after a CR ends another line'(log) {
    const input = new PassThrough();
    createInterface({ input }).on('line', log);
    require('readline/promises').createInterface({ input }).on('line', log);
    createInterface({ input, crlfDelay: 60_000 }).on('line', log);
    input.write('a\r');
    await sleep(400);
    await event(input.end('\nb\n'), 'end');
  },
  "an object's constructor is the global class"(log) {
    log(new Date().constructor === Date, new File([], 'a').constructor === File);
    log(Response.json(1).constructor === Response, new Date(0));
  },
  async 'random values have the right form'(log) {
    log(crypto.randomBytes(5).length, (await promisify(crypto.randomBytes)(3)).length);
    log(
      /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(crypto.randomUUID()),
    );
    log(crypto.randomInt(4, 5), new Set([Math.random(), Math.random()]).size);
    log(globalThis.crypto.getRandomValues(new Uint32Array(4)).every((word) => word > 0));
    log(
      codeOf(() => crypto.randomBytes('5')),
      codeOf(() => crypto.randomInt(5, 5)),
    );
  },
  async hashes(log) {
    log(crypto.createHmac('sha256', 'key').update('text').digest('hex'));
    log((await promisify(crypto.pbkdf2)('a', 'b', 2, 8, 'sha1')).toString('hex'));
    log(Buffer.from(await crypto.subtle.digest('SHA-1', Buffer.from('a'))).toString('hex'));
  },
  async 'events of a stream'(log) {
    const through = watch(new PassThrough(), 'pipe data finish end close', log);
    await event(Readable.from(['a', 'b']).pipe(through), 'close');
  },
  async lines(log) {
    for await (const line of createInterface(Readable.from(['a\nb', 'c\r\nd']))) log(line);
  },
  async compression(log) {
    const packed = await buffer(Readable.from(['one ', 'two']).pipe(zlib.createGzip()));
    log(String(await promisify(zlib.gunzip)(packed)));
    const pieces = Readable.from([packed.subarray(0, 12), packed.subarray(12)]);
    log(await text(pieces.pipe(zlib.createGunzip())));
    log((await event(zlib.createInflate().end('not compressed'), 'error')).code);
  },
  buffers(log) {
    log(Buffer.allocUnsafe(3) instanceof Buffer, Buffer.from('a').subarray(0) instanceof Buffer);
    log(require('node:buffer').Buffer === Buffer, Buffer.isBuffer(new Uint8Array(1)));
  },
  async 'name lookup'(log) {
    log(await lookup('localhost', { family: 4 }));
  },
  channels(log) {
    const channels = require('node:diagnostics_channel');
    const channel = channels.channel('name');
    log(channel.hasSubscribers);
    channels.subscribe('name', log);
    channel.publish('message');
  },
});
