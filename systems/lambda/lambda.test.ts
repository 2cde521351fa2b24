import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testFiguresBreak, testSystem } from '../testing/system-tests.ts';
import { fifthStripe } from './figure.ts';
import { type LambdaLayers, lambdaLayers } from './reference.ts';
import { lambda } from './system.ts';
import { decode, encode, FOUR_OF_FIVE } from './zone.ts';

testSystem(lambda, { seeds: 1, slow: [fifthStripe.name] });

// The figure's first points need about 100,000 reads, so test only the last point of each curve.
const curves = fifthStripe.curves.map((curve) => ({ ...curve, points: curve.points.slice(-1) }));
testFiguresBreak({ ...lambda, figures: [{ ...fifthStripe, curves }] });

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

test.each([0, 1, 2, 3, 4])('a chunk is restored without stripe %i', (lost) => {
  const stripes = encode('0123456789abcdef', FOUR_OF_FIVE);
  const received = stripes.map((stripe, i) => (i === lost ? undefined : stripe));

  expect(decode(received, FOUR_OF_FIVE)).toBe('0123456789abcdef');
});
