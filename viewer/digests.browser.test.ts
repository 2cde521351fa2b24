import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Registry } from '../harness/define/registry.ts';
import { executeSpec } from '../harness/live/execute-spec.ts';
import { isPlayable } from '../harness/live/playground-spec.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { CORE_SCRIPT } from '../report/page/playground-config.ts';
import { packs } from '../scenarios/catalogue.ts';
import type { WorkerReply, WorkerRequest } from './live/protocol.ts';
import { describePages } from './testing/node-pages.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

/** Matches most scenarios of labs 4 and 5, which take long and all run the same code. */
const SLOW = /^(kvraft|shardkv)\/(?!.*basic)/;

function scriptOf(name: string): string {
  const base64 = readFileSync(packageFile(`dist/viewer/scripts/${name}.base64`), 'latin1');
  return gunzipSync(Buffer.from(base64, 'base64')).toString();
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
  test.each(packs.filter(isPlayable))('$name', async ({ name: pack, scenarios }) => {
    const specs = scenarios
      .filter(({ name, once }) => once !== true && !SLOW.test(name))
      .map(({ name }) => ({ scenario: name, seed: '2' }));
    expect(specs.length).toBeGreaterThan(0);
    const inNode: string[] = [];
    for (const spec of specs) {
      // oxlint-disable-next-line no-await-in-loop -- the guards of a run are global
      const { report } = await executeSpec(registry, spec, 'verdict', platform);
      inNode.push(report.result.digest);
    }
    const page = await pages.open('<title>no policy</title>');
    const inBrowser = await page.evaluate(digestsOf, {
      scripts: [CORE_SCRIPT, pack].map(scriptOf),
      requests: specs.map((spec) => ({ kind: 'verdict', spec }) as const),
    });
    const byScenario = (digests: readonly string[]): object =>
      Object.fromEntries(specs.map(({ scenario }, i) => [scenario, digests[i]]));
    expect(byScenario(inBrowser)).toEqual(byScenario(inNode));
  });
});
