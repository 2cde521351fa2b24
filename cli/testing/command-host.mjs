// Runs the built command for tests, many times in one process, because starting a process takes
// longer than most commands. Each message is a call, and the reply has its exit code and output.

import { createRequire } from 'node:module';
import os from 'node:os';
import { Readable } from 'node:stream';
import { cachedDataVersionTag } from 'node:v8';

const require = createRequire(import.meta.url);
const { stdout, stderr } = process;
// The loader sets a flag of V8, which is part of the tag.
require('../../dist/cli/load.js');
const cacheTag = cachedDataVersionTag();

// Vitest already uses every core, and each further worker of a command would load and compile the
// simulator again. A test of several workers passes --jobs.
os.availableParallelism = () => 1;

process.on('disconnect', () => process.exit());
process.on('message', (call) => void answer(call));

async function answer({ words, cwd, env, input }) {
  const written = [capture(stdout), capture(stderr)];
  const stdin = Readable.from(input === '' ? [] : [Buffer.from(input)]);
  Object.defineProperty(process, 'stdin', { value: stdin, configurable: true });
  process.argv.splice(2, Infinity, ...words);
  process.chdir(cwd);
  const usual = { ...process.env };
  Object.assign(process.env, env);
  process.exitCode = undefined;
  await require('../../dist/cli/program.js').main();
  forgetUserCode();
  // Windows cannot remove a process's current folder.
  process.chdir(import.meta.dirname);
  for (const name of Object.keys(env)) delete process.env[name];
  Object.assign(process.env, usual);
  for (const stream of [stdout, stderr]) stream.removeAllListeners('error');
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.removeAllListeners(signal);
  const [out, err] = written.map((texts) => texts.join(''));
  // Measuring the heap changes V8's flags, after which each new worker rejects the code cache.
  const isReusable = cachedDataVersionTag() === cacheTag;
  process.send({ code: process.exitCode ?? 0, out, err, isReusable });
}

/** Makes the next command load its own packs and programs, as a new process would. */
function forgetUserCode() {
  const { packs, ownPacks } = require('../../dist/cli/loaded-packs.js');
  packs.length -= ownPacks().length;
  require('../../dist/cli/inputs.js').reportEdit();
}

/** Captures everything that is written to a stream from now on. */
function capture(stream) {
  const texts = [];
  stream.write = (text, encoding, done = encoding) => {
    texts.push(String(text));
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
  return texts;
}
