/** A workload for every built-in model, for the tests that compare two ways of checking. */
import { builtInOf } from '../model/built-in.ts';
import { type AnyModel, ILLEGAL } from '../model/model.ts';
import type { OperationShape } from '../model/shape.ts';
import { models } from '../models/index.ts';
import { listAppendModel, rwRegisterModel, transactionModels } from '../models/transactions.ts';
import type { RandomSource } from './random-source.ts';
import * as workloads from './workloads.ts';
import type { FaultyWorkload, Variety } from './workloads.ts';

/** A workload whose states and results a test does not look into. */
export type AnyWorkload = FaultyWorkload<unknown, { readonly op: string }, unknown>;

/** The number of random inputs or results among which a derived workload looks for a legal one. */
const MAX_DRAWS = 30;

/** Returns the workloads that were written for their models. */
function writtenWorkloads(variety: Variety): AnyWorkload[] {
  return [
    workloads.versionedKv(variety),
    workloads.versionedKv(variety, 'lab'),
    workloads.lock(variety),
    workloads.register(variety),
    workloads.casRegister(variety),
    workloads.writeOnceRegister(variety),
    workloads.append(variety),
    workloads.appendList(variety),
    workloads.log(variety),
    workloads.set(variety),
    workloads.queue(variety),
    workloads.counter(variety),
    workloads.transactions(variety, listAppendModel),
    workloads.transactions(variety, rwRegisterModel),
  ] as AnyWorkload[];
}

/** Derives a workload from the fields that a model declares for its operations. */
function derivedWorkload(model: AnyModel, { keys, values }: Variety): AnyWorkload {
  const { shapes } = builtInOf(model)!;
  const ops = Object.keys(shapes);
  const drawFields = (random: RandomSource, types: OperationShape['input']): object =>
    Object.fromEntries(
      Object.entries(types).map(([name, type]) => {
        if (name === 'key') return [name, `k${random.below(keys)}`];
        const number = random.below(values);
        const list = Array.from({ length: random.below(3) }, () => `v${random.below(values)}`);
        const samples = [`v${number}`, number, random.chance(50), list, null];
        const accepted = samples.filter((sample) => type.accepts(sample));
        return [name, accepted[random.below(accepted.length)]];
      }),
    );
  const drawInput = (random: RandomSource): { op: string } => {
    const op = ops[random.below(ops.length)]!;
    return { op, ...drawFields(random, shapes[op]!.input) };
  };
  const guess: AnyWorkload['guess'] = (random, { op }) => drawFields(random, shapes[op]!.output);
  const answer: AnyWorkload['answer'] = (random, state, input) =>
    drawUntil(
      () => guess(random, input),
      (output) => model.step(state, input, output) !== ILLEGAL,
    );
  return {
    model: model as AnyWorkload['model'],
    // A blocked operation often stays pending, and many of those would make any history legal.
    ask: (random, _client, stateOf) =>
      drawUntil(
        () => drawInput(random),
        (input) =>
          model.step(stateOf(input), input, answer(random, stateOf(input), input)) !== ILLEGAL,
      ),
    answer,
    guess,
    confuse: (random, input) =>
      drawUntil(
        () => drawInput(random),
        ({ op }) => op !== input.op,
      ),
  };
}

/** Returns the first value that is suitable, or the last one of {@link MAX_DRAWS}. */
function drawUntil<T>(draw: () => T, isSuitable: (value: T) => boolean): T {
  let value = draw();
  for (let i = 1; i < MAX_DRAWS && !isSuitable(value); i++) value = draw();
  return value;
}

/** All built-in models, by name. Pass the names to `test.each`, so that a new model is covered. */
export const everyModel: Readonly<Record<string, AnyModel>> = { ...models, ...transactionModels };

/** Returns the workload of a model in {@link everyModel}. It is derived if none was written. */
export function workloadOf(name: string, variety: Variety): AnyWorkload {
  const model = everyModel[name]!;
  const written = writtenWorkloads(variety).find((workload) => workload.model === model);
  return written ?? derivedWorkload(model, variety);
}
