import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { executeSpec } from '../../../framework/harness/live/execute-spec.ts';
import { parseRunSpec } from '../../../framework/harness/live/parse-run-spec.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { registry } from '../../../scenarios/testing/caught.ts';
import { isSameSpec } from './activity.ts';
import { decodeRun, encodeRun, linkWarnings } from './address.ts';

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

test('a link of 0.4.0 names an edited part that it keeps', async () => {
  const source = { file: 'raft/mine.ts', isEdited: true, isCopy: false, isKept: true };
  const platform = { host: { ...nodeHost(), findPart: () => source }, clockMs: () => 0 };
  const shared = await decodeRun(oldLink);
  const { report } = await executeSpec(registry, parseRunSpec(shared.wish), 'verdict', platform);

  expect(linkWarnings(shared, report.result)).toContainEqual(
    expect.stringMatching(/keeps the group commit .* raft\/mine\.ts may not have run/),
  );
  expect(linkWarnings(shared, { digest })).toEqual([]);
  expect(linkWarnings(shared, { digest: '0' })).toEqual([expect.stringContaining('0.4.0')]);
});

test('a link of 0.4.0 still matches the lesson or challenge that it came from', async () => {
  expect(isSameSpec((await decodeRun(oldLink)).wish, wish)).toBe(true);
});
