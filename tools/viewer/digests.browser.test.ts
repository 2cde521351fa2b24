import { expect, test } from 'vitest';
import type { Pack } from '../../framework/pack/pack.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { attemptSpec } from '../../framework/pack/challenge.ts';
import { executeSpec } from '../../framework/loader/live/execute-spec.ts';
import { isPlayable, playgroundSpec } from '../../framework/loader/live/playground-spec.ts';
import type { RunSpec } from '../../framework/pack/run-spec.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { workerScript } from '../../framework/report/page/node-html-page.ts';
import { CORE_SCRIPT } from '../../framework/report/page/playground-config.ts';
import { packs } from '../../scenarios/catalogue.ts';
import type { WorkerReply, WorkerRequest } from '../../framework/report/live/protocol.ts';
import { describePages } from './testing/node-pages.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

/**
 * Returns the runs of one system whose digests must be equal in Node.js and in the browser. They
 * are the solution of each challenge (a known bug with scripted faults), and one chaos scenario
 * (random faults), or the last scenario if there is none. The playground's default run and the
 * other scenarios are included only if FAULTLAB_DEEP is 1.
 */
function specsOf(pack: Pack): RunSpec[] {
  const solutions = (pack.lessons ?? []).flatMap(({ challenge }) =>
    challenge === undefined ? [] : [attemptSpec(challenge, challenge.solution)],
  );
  const all = pack.scenarios.filter(({ once }) => once !== true);
  const chaos = all.find(({ name }) => name.includes('chaos')) ?? all.at(-1)!;
  const isDeep = process.env['FAULTLAB_DEEP'] === '1';
  const scenarios = isDeep ? all : [chaos];
  const seeded = scenarios.map(({ name }) => ({ scenario: name, seed: '2' }));
  return [...(isDeep ? [playgroundSpec(pack)] : []), ...solutions, ...seeded];
}

interface WorkerInput {
  readonly scripts: string[];
  readonly requests: readonly WorkerRequest[];
}

/** Runs in the browser. Returns the digest of each run that a worker computes. */
async function digestsOf({ scripts, requests }: WorkerInput): Promise<string[]> {
  const worker = new Worker(URL.createObjectURL(new Blob(scripts)));
  const digests: string[] = [];
  for (const request of requests) {
    // oxlint-disable-next-line no-await-in-loop -- the worker handles one request at a time
    const reply = await new Promise<WorkerReply>((resolve, reject) => {
      const done = ({ data }: MessageEvent<WorkerReply>): void => resolve(data);
      worker.addEventListener('message', done, { once: true });
      worker.addEventListener('error', ({ message }) => reject(new Error(message)));
      worker.postMessage(request);
    });
    digests.push(reply.kind === 'verdict' ? reply.digest : JSON.stringify(reply));
  }
  worker.terminate();
  return digests;
}

describePages("a page's worker computes the same runs as Node.js", (pages) => {
  test.each(packs.filter(isPlayable))('$name', async (pack) => {
    const specs = specsOf(pack);
    const inNode: string[] = [];
    for (const spec of specs) {
      // oxlint-disable-next-line no-await-in-loop -- the guards of a run are global
      const { report } = await executeSpec(registry, spec, 'verdict', platform);
      inNode.push(report.result.digest);
    }
    const page = await pages.open('<title>no policy</title>');
    const inBrowser = await page.evaluate<string[], WorkerInput>(digestsOf, {
      scripts: [CORE_SCRIPT, pack.name].map(workerScript),
      requests: specs.map((spec) => ({ kind: 'verdict', spec }) as const),
    });
    const byScenario = (digests: readonly string[]): object =>
      Object.fromEntries(specs.map(({ scenario }, i) => [`${i}: ${scenario}`, digests[i]]));
    expect(byScenario(inBrowser)).toEqual(byScenario(inNode));
  });
});
