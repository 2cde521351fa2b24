/** Tests that a program's changes to shared objects reach no other node and no later run. */
import http from 'node:http';
import stream from 'node:stream';
import { expect, test } from 'vitest';
import { simulatorOf, writeSources } from '../testing/run-sources.ts';

const MAIN = `
const http = require('http'), net = require('net'), stream = require('stream');
const targets = [
  http.Agent.prototype, net.Socket.prototype, require('events').prototype, require('util'),
  Array.prototype, Promise, JSON, URL.prototype, Buffer.prototype, Headers.prototype,
  setTimeout, require('fs').readFile, require('cluster').workers, Function('return this')(),
  ...[[].values(), function* () {}, setTimeout(() => {})].map(Object.getPrototypeOf),
];
const patch = () => {
  for (const target of targets) Object.defineProperty(target, 'patched', { value: true });
  stream.setDefaultHighWaterMark(false, 7);
  Object.setPrototypeOf(Math, { inherited: true });
};
const report = () => console.log(
  process.env.HOSTNAME,
  targets.filter((target) => Object.hasOwn(target, 'patched')).length + ('inherited' in Math),
  stream.getDefaultHighWaterMark(false) === 7,
);
const parts = {
  early: patch,
  late: () => setTimeout(patch, 10),
  removed() {
    for (const target of targets) target.patched = true;
    stream.setDefaultHighWaterMark(false, 7);
    setTimeout(() => {
      for (const target of targets) delete target.patched;
      stream.setDefaultHighWaterMark(false, 8);
    }, 10);
  },
  none() {},
  parser() {
    const server = http.createServer(({ socket }, response) => {
      console.log(socket.parser.patched);
      socket.parser.patched = true;
      response.end();
    });
    server.listen(80, () => http.get({ agent: false }, (response) => {
      console.log(response.resume().socket.parser.patched);
    }));
  },
  host() {
    const form = new FormData();
    form.set('a', 'b');
    const { headers } = new Response(form);
    const times = [new Event('a').timeStamp, new File([], 'a').lastModified];
    form.append('c', new Blob(['d']), 'e');
    times.push(form.get('c').lastModified);
    console.log(headers.get('content-type'), times, Buffer.from('abc').byteOffset);
  },
};
parts[process.argv[2]]();
setTimeout(report, 100);`;

const simulate = simulatorOf(writeSources({ 'main.cjs': MAIN }));
const highWaterMark = stream.getDefaultHighWaterMark(false);

async function expectNoPatches(): Promise<void> {
  expect((await simulate(['none'])).lines).toEqual(['server 0 false']);
  expect(
    [http.Agent.prototype, [], JSON, globalThis].filter((object) => 'patched' in object),
  ).toEqual([]);
  expect(stream.getDefaultHighWaterMark(false)).toBe(highWaterMark);
}

test('a patch during start-up stays on its node', async () => {
  const { lines, result } = await simulate(['early', 'none']);
  expect(lines).toEqual(['server 18 true', 'client 0 false']);
  expect(result.warnings).toBeUndefined();
  await expectNoPatches();
});

test('a program can change and remove its own patches', async () => {
  const { lines } = await simulate(['removed', 'early']);
  expect(lines).toEqual(['server 0 false', 'client 18 true']);
  await expectNoPatches();
});

test('a later patch is reported, and undone when the run ends', async () => {
  const { result } = await simulate(['late', 'none']);
  expect(result.warnings).toEqual([expect.stringContaining('was changed after start-up')]);
  await expectNoPatches();
});

test('a run gets no HTTP parser that an earlier run has changed', async () => {
  const { lines } = await simulate(['parser']);
  expect(lines).toEqual(['undefined', 'undefined', 'server 0 false']);
  expect((await simulate(['parser'])).lines).toEqual(lines);
});

test("Node's classes show neither the host's clock nor its randomness", async () => {
  const first = await simulate(['host']);
  const second = await simulate(['host']);
  expect(first.lines[0]).toContain('[ 0, 1735689600000, 1735689600000 ] 0');
  expect(second.lines).toEqual(first.lines);
  expect(second.result.outputDigest).toBe(first.result.outputDigest);
  expect((await simulate(['none'])).result.outputDigest).not.toBe(first.result.outputDigest);
});
