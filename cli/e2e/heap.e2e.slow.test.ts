/**
 * Tests the scenarios that measure the heap. Each run has its own process, because memory that an
 * earlier test releases would hide a leak.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EXAMPLES, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

/** A server that stores each client's last reply, in order to repeat it for a retransmission. */
const REMEMBERS_CLERKS = `
import { kvServer, serverPorts, serverRules } from 'faultlab/kvsrv';
import { kvClerk, clerkPorts, clerkRules } from 'faultlab/kvsrv';
export function makeKvServer(env) {
  const { handlers } = kvServer(serverRules, serverPorts)(env);
  const answered = new Map();
  return { handlers: { ...handlers, put(args) {
    const answer = answered.get(args.clerk) ?? handlers.put(args);
    answered.set(args.clerk, answer);
    return answer;
  } } };
}
export function makeKvClerk(env, server, options) {
  const clerk = env.random.token();
  const call = (peer, method, args) => peer.call(method, { ...args, clerk });
  return kvClerk(clerkRules, { ...clerkPorts, call })(env, server, options);
}`;

/** A server that keeps every value that was ever put. */
const KEEPS_VERSIONS = `
import { kvServer, serverPorts, serverRules } from 'faultlab/kvsrv';
export function makeKvServer(env) {
  const { handlers } = kvServer(serverRules, serverPorts)(env);
  const log = [];
  return { handlers: { ...handlers, put(args) {
    log.push({ version: args.version });
    return handlers.put(args);
  } } };
}`;

const cwd = scratchFolder('faultlab-heap-');

async function resultOf(code: string, args: string): Promise<unknown> {
  writeFileSync(join(cwd, 'server.ts'), code);
  const { out } = await start(`run ${args} --impl server.ts --seed 1 --json`, { cwd }).done;
  return JSON.parse(out);
}

test.each([
  { server: 'an entry for each clerk', code: REMEMBERS_CLERKS },
  { server: 'an entry for each put', code: KEEPS_VERSIONS },
])('a server that stores $server exceeds the memory limit', async ({ code }) => {
  expect(await resultOf(code, 'kv/memory-many-clerks')).toMatchObject({
    verdict: 'violation',
    class: 'performance',
    checkTitle: 'the server stores no state per client',
    signature: 'no state per client: the heap grew by # bytes per clerk',
  });
});

test('an RSM that retains completed requests exceeds the memory limit', async () => {
  const solution = readFileSync(join(EXAMPLES, 'kvraft-async.ts'), 'utf8');
  const code = solution.replace('    this.operations.delete(ticket);\n', '');

  expect(await resultOf(code, 'kvraft/memory')).toMatchObject({
    checkTitle: 'memory use does not grow with the number of requests',
  });
});
