import { expect, test } from 'vitest';
import type { Tester } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { callOrigin } from './call-origin.ts';
import { IdealCrypto } from './crypto.ts';
import { fifthStripe } from './figure.ts';
import type { Manifest } from './contract.ts';
import { Origin, type Root } from './origin.ts';
import { configOf, type LambdaLayers, lambdaLayers } from './reference.ts';
import { lambda } from './system.ts';
import { lazyLayers } from './testing/lazy.ts';
import * as plainCopies from './testing/plain-copies.ts';
import { imageOf } from './workload.ts';
import { decode, encode, FOUR_OF_FIVE } from './zone.ts';

// The figure's first points need about 100,000 reads.
testSystem(lambda, { figures: { [fifthStripe.name]: { x: 10 } } });
testFake(lambda, 'lambda/lost-cache', plainCopies);
testFake(lambda, 'lambda/burst', lazyLayers);

const scenarioOf = (name: string) => lambda.scenarios.find((one) => one.name === name)!;

test.each([
  ['throwing', 'the input has a malformed record'],
  ['unserializable', 'a message cannot carry a function'],
])("the %s handler fails its job with the task's name", async (handler, cause) => {
  const { result, history } = await runScenario(scenarioOf('lambda/throwing'), 1, {
    params: { handler },
  });

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'failed jobs': 1 } });
  expect(history.at(-1)!.output).toEqual({ error: `task c0.1/handler failed: ${cause}` });
});

test("a handler that is not deterministic is reported with the task's name", async () => {
  const { result } = await runScenario(scenarioOf('lambda/nondeterministic'), 1);

  expect(result.check).toBe('tasks are deterministic');
  expect(result.reason).toContain('task c0.1/handler returned');
});

test('a manifest whose keys are sealed with a shared key is reported', async () => {
  const ownerKey = (): string => 'shared';
  const layers: Partial<LambdaLayers> = {
    makeLambdaPublisher: (env, config) =>
      lambdaLayers.makeLambdaPublisher(env, { ...config, ownerKey }),
  };
  const { result } = await runScenario(scenarioOf('lambda/two-salts'), 1, { layers });

  expect(result.check).toBe("a manifest's chunk keys are encrypted");
});

test('a worker reads nothing through a manifest whose chunk names were changed', async () => {
  class SwappingOrigin extends Origin {
    protected override saveManifest(request: {
      root: number;
      image: string;
      manifest: Manifest;
    }): boolean {
      const manifest = { ...request.manifest, names: request.manifest.names.toReversed() };
      return super.saveManifest({ ...request, manifest });
    }
  }
  const layers: Partial<LambdaLayers> = { makeOrigin: (...args) => new SwappingOrigin(...args) };
  const { history, result } = await runScenario(scenarioOf('lambda/shared-base'), 1, { layers });

  expect(result.verdict).toBe('violation');
  expect(history.at(-1)!.output).toEqual({ error: 'chunk 0 cannot be read' });
});

test("deleting an image's chunks with its manifest damages another image", async () => {
  class EagerOrigin extends Origin {
    protected override deleteImage(image: string): boolean {
      const { disk } = this.env;
      for (const { id, manifests } of disk.load<Root[]>('roots', [])) {
        for (const name of manifests[image]?.names ?? []) disk.remove(`${id}/${name}`);
      }
      return super.deleteImage(image);
    }
  }
  const layers: Partial<LambdaLayers> = { makeOrigin: (...args) => new EagerOrigin(...args) };
  const { result } = await runScenario(scenarioOf('lambda/deleted-image'), 1, { layers });

  expect(result.verdict).toBe('violation');
});

test('an origin that keeps the manifest of a deleted image is reported', async () => {
  class KeepingOrigin extends Origin {
    protected override deleteImage(image: string): boolean {
      return this.env.disk.load<Root[]>('roots', []).some(({ manifests }) => image in manifests);
    }
  }
  const layers: Partial<LambdaLayers> = { makeOrigin: (...args) => new KeepingOrigin(...args) };
  const { result } = await runScenario(scenarioOf('lambda/deleted-image'), 1, { layers });

  expect(result.check).toBe('garbage collection frees the chunks that only a deleted image used');
});

test('every read of a simultaneous burst reaches the origin', async () => {
  const { result } = await runScenario(scenarioOf('lambda/cold-burst'), 1, {
    params: { workers: 8 },
  });

  expect(result.activity).toMatchObject({ 'origin requests': 8 * 5, 'origin reads': 5 });
});

test.each([0, 1, 2, 3, 4])('a chunk is restored without stripe %i', (lost) => {
  const stripes = encode('0123456789abcdef', FOUR_OF_FIVE);
  const received = stripes.map((stripe, i) => (i === lost ? undefined : stripe));

  expect(decode(received, FOUR_OF_FIVE)).toBe('0123456789abcdef');
});

test('late copies of requests neither restore a deleted image nor delete a new one', async () => {
  const found: boolean[] = [];
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    t.addClient('owner', async (env) => {
      const [image, config] = [imageOf(9), configOf({ caches: 6 }, new IdealCrypto())];
      const request = { image: image.name, id: 'once' };
      const look = () => callOrigin(env, config, 'getManifest', request);
      const publisher = lambdaLayers.makeLambdaPublisher(env, config);
      await publisher.publish(image);
      const saved = await look();
      await env.call('origin', 'deleteImage', request);
      await env.call('origin', 'saveManifest', { ...saved, image: image.name });
      found.push((await look()).manifest !== undefined);
      await publisher.publish(image);
      await env.call('origin', 'deleteImage', request);
      found.push((await look()).manifest !== undefined);
    });
    await t.sleep(300);
  };
  await runScenario({ ...scenarioOf('lambda/deleted-image'), run }, 1, { repeat: false });

  expect(found).toEqual([false, true]);
});
