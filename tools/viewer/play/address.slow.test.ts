import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { executeSpec } from '../../../framework/harness/live/execute-spec.ts';
import { parseRunSpec } from '../../../framework/harness/live/parse-run-spec.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { registry } from '../../../scenarios/testing/caught.ts';
import { isSameSpec } from './activity.ts';
import { decodeRun, encodeRun } from './address.ts';

const wish = { scenario: 'kvraft/chaos-3', seed: '1', params: { chaosMs: 500 } };
/** The digest of that run in version 0.4.0. */
const digest = 'ba3fe0c7858fb8e6';
const oldLink = gzipSync(JSON.stringify({ faultlab: '0.4.0', wish, digest })).toString('base64url');

async function digestOf(link: string): Promise<string> {
  const spec = parseRunSpec((await decodeRun(link)).wish);
  const platform = { host: nodeHost(), clockMs: () => 0 };
  return (await executeSpec(registry, spec, 'verdict', platform)).report.result.digest;
}

test('a link of 0.4.0 keeps its run, also when it is shared again', async () => {
  const sharedAgain = await encodeRun((await decodeRun(oldLink)).wish, digest);

  expect(await digestOf(oldLink)).toBe(digest);
  expect(await digestOf(sharedAgain)).toBe(digest);
  expect(await digestOf(await encodeRun(wish, digest))).not.toBe(digest);
});

test('a link of 0.4.0 still matches the lesson or challenge that it came from', async () => {
  expect(isSameSpec((await decodeRun(oldLink)).wish, wish)).toBe(true);
});
