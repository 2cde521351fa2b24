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

test('a link of 0.4.0 keeps its options and its warning, also when shared again', async () => {
  const sharedAgain = await encodeRun((await decodeRun(oldLink)).wish, digest);
  const spec = parseRunSpec((await decodeRun(sharedAgain)).wish);
  const platform = { host: nodeHost(), clockMs: () => 0 };
  const { plan, result } = (await executeSpec(registry, spec, 'verdict', platform)).report;

  expect(plan?.params).toMatchObject({ chaosMs: 500, persister: 'files', load: 'steady' });
  for (const link of [oldLink, sharedAgain]) {
    expect(linkWarnings(await decodeRun(link), result)).toContainEqual(
      expect.stringContaining('0.4.0, whose simulator differed'),
    );
  }
});

test('a link of 0.4.0 still matches the lesson or challenge that it came from', async () => {
  expect(isSameSpec((await decodeRun(oldLink)).wish, wish)).toBe(true);
});
