import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { executeSpec } from '../../../framework/loader/live/execute-spec.ts';
import { parseRunSpec } from '../../../framework/loader/live/parse-run-spec.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { registry } from '../../../scenarios/testing/caught.ts';
import { isSameSpec } from './activity.ts';
import { decodeRun, encodeRun, linkWarnings } from './address.ts';

const wish = { scenario: 'kvraft/chaos-3', seed: '1', params: { chaosMs: 500 } };
/** The digest of that run in version 0.4.0. */
const digest = 'ba3fe0c7858fb8e6';
const linkOf = (run: object): string => gzipSync(JSON.stringify(run)).toString('base64url');
const oldLink = linkOf({ faultlab: '0.4.0', wish, digest });
const platform = { host: nodeHost(), clockMs: () => 0 };

test('a link of 0.4.0 keeps its options and its warning, also when shared again', async () => {
  const sharedAgain = await encodeRun((await decodeRun(oldLink)).wish, digest);
  const spec = parseRunSpec((await decodeRun(sharedAgain)).wish);
  const { plan, result } = (await executeSpec(registry, spec, 'verdict', platform)).report;

  expect(plan?.params).toMatchObject({ chaosMs: 500, persister: 'files', load: 'steady' });
  for (const link of [oldLink, sharedAgain]) {
    const warnings = linkWarnings(await decodeRun(link), result).join('\n');
    expect(warnings).toContain('The link is from Faultlab 0.4.0');
    expect(warnings).toMatch(/npx faultlab sweep kvraft\/chaos-3 .*--set chaosMs=500/);
  }
  expect(linkWarnings(await decodeRun(oldLink), { ...result, digest })).toEqual([]);
});

test.each([
  [{ hasFormerDefaults: true }, '0.4.0'],
  [{ fastSaves: false }, '0.11.0'],
])('a link that 0.12.0 has shared again with %o is from %s', async (flag, faultlab) => {
  const link = linkOf({ faultlab: '0.12.0', wish: { ...wish, ...flag }, digest });

  expect(parseRunSpec((await decodeRun(link)).wish)).toEqual({ ...wish, faultlab });
});

test('a link names a parameter that no longer exists', async () => {
  const late = { scenario: 'raft/catch-up', seed: '1', params: { lateReplies: false } };
  const shared = await decodeRun(linkOf({ faultlab: '0.20.0', wish: late, digest }));
  const { result } = (await executeSpec(registry, shared.wish, 'verdict', platform)).report;

  expect(linkWarnings(shared, result)).toContain(
    'The link sets lateReplies=false, but that setting no longer exists',
  );
});

test.each([
  ['0.20.0', [0, 1000]],
  ['0.21.0', [1000, 1000]],
])('in a link of %s, crashes without a time start at %j ms', async (faultlab, startsMs) => {
  const settings = { servers: ['3'], time: ['3s'], rate: ['5'], crash: ['s0', 'leader'] };
  const experiment = { name: 'raft', settings, params: {}, world: {} };
  const link = linkOf({
    faultlab,
    wish: { scenario: 'raft/chaos-5', seed: '1', experiment },
    digest,
  });
  const sharedAgain = await encodeRun((await decodeRun(link)).wish, digest);
  const spec = parseRunSpec((await decodeRun(sharedAgain)).wish);
  const { plan } = (await executeSpec(registry, spec, 'verdict', platform)).report;

  expect(plan?.faults.map(({ atMs }) => atMs)).toEqual(startsMs);
});

test('a link of 0.4.0 still matches the lesson or challenge that it came from', async () => {
  expect(isSameSpec((await decodeRun(oldLink)).wish, wish)).toBe(true);
});
