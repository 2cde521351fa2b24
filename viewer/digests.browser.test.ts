import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Registry } from '../harness/define/registry.ts';
import { executeSpec } from '../harness/live/execute-spec.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { packageFile } from '../harness/user-code/node-user-code.ts';
import { packs } from '../scenarios/catalogue.ts';
import type { Answer, Order } from './live/protocol.ts';
import { describePages } from './testing/node-pages.ts';

const registry = new Registry(packs);

/** All but most official tests of labs 4 and 5, which last long and run the same code. */
const names = registry.scenarios
  .filter(({ name, once }) => once !== true && !/^(kvraft|shardkv)\/(?!.*basic)/.test(name))
  .map(({ name }) => name);

interface Sent {
  readonly code: string;
  readonly orders: readonly Order[];
}

/** Runs in a page: the digests of what its worker computes. */
async function digestsOf({ code, orders }: Sent): Promise<string[]> {
  const worker = new Worker(URL.createObjectURL(new Blob([code])));
  const digests: string[] = [];
  for (const order of orders) {
    // oxlint-disable-next-line no-await-in-loop -- it does one thing at a time
    const answer = await new Promise<Answer>((resolve) => {
      const done = ({ data }: MessageEvent<Answer>): void => resolve(data);
      worker.addEventListener('message', done, { once: true });
      worker.postMessage(order);
    });
    digests.push(answer.kind === 'verdict' ? answer.digest : JSON.stringify(answer));
  }
  return digests;
}

describePages('the worker of a page', (pages) => {
  test(`comes to what Node comes to, in ${names.length} experiments`, async () => {
    expect(names.length).toBeGreaterThanOrEqual(100);
    const script = readFileSync(packageFile('dist/viewer/worker.base64'), 'latin1');
    const code = gunzipSync(Buffer.from(script, 'base64')).toString();
    const wishes = names.map((scenario) => ({ scenario, seed: '2' }));
    const orders = wishes.map((wish) => ({ kind: 'verdict', wish }) as const);
    const page = await pages.open('<title>no policy</title>');
    const platform = { host: nodeHost(), clockMs: () => 0 };
    const onNode: string[] = [];
    for (const wish of wishes) {
      // oxlint-disable-next-line no-await-in-loop -- the guards of a run are global
      const { report } = await executeSpec(registry, wish, 'verdict', platform);
      onNode.push(report.result.digest);
    }
    const inPage = await page.evaluate(digestsOf, { code, orders });
    const byName = (digests: readonly string[]): object =>
      Object.fromEntries(names.map((name, i) => [name, digests[i]]));
    expect(byName(inPage)).toEqual(byName(onNode));
  });
});
