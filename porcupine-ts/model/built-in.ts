// Records which functions belong to the built-in models. A user can copy such a model and replace
// its `init` or `step`, and the other functions were written for the originals.

import { stateContentKey } from './content-key.ts';
import type { AnyModel, Model } from './model.ts';
import type { Shapes } from './shape.ts';

interface BuiltIn {
  readonly model: AnyModel;
  readonly shapes: Shapes;
}

/** The functions that are correct only for the `init` and `step` of their own model. */
const SHORTCUTS = [
  'decide',
  'findOrder',
  'online',
  'isLegalSequence',
  'simplifyPending',
  'deadStates',
  'writtenValue',
] as const;

/** For each function of a built-in model, the models that have it. */
const owners = new WeakMap<object, readonly BuiltIn[]>();

/** Registers a built-in model with the shapes of its operations. */
export function declareBuiltIn(model: AnyModel, shapes: Shapes): void {
  for (const member of Object.values(model) as unknown[]) {
    if (typeof member !== 'function' || member === model.partitionKey) continue;
    owners.set(member, [...(owners.get(member) ?? []), { model, shapes }]);
  }
}

/** Returns the built-in model whose `step` this model uses, or undefined for a custom model. */
export function builtInOf({ step }: AnyModel): BuiltIn | undefined {
  return owners.get(step)?.[0];
}

/**
 * Returns the model without the functions that it has copied from a built-in model with another
 * `init` or `step`. Returns the model itself if it has no such function.
 */
export function withoutStaleShortcuts<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const stale = SHORTCUTS.filter((name) => staleOwner(model, name, ['init', 'step']));
  const changes = {
    ...Object.fromEntries(stale.map((name) => [name, undefined])),
    ...changesForOwnStep(model),
  };
  if (Object.keys(changes).length === 0) return model;
  const copy = Object.create(Object.getPrototypeOf(model) as object) as object;
  return Object.assign(copy, model, changes) as Model<S, I, O>;
}

/** Returns the built-in model from which a function comes, if one of `bases` has been replaced. */
function staleOwner(
  model: AnyModel,
  name: Exclude<keyof AnyModel, 'name'>,
  bases: readonly ('init' | 'step')[] = ['step'],
): BuiltIn | undefined {
  const found = (model[name] && owners.get(model[name])) ?? [];
  const isCurrent = found.some((one) => bases.every((base) => one.model[base] === model[base]));
  return isCurrent ? undefined : found[0];
}

/** Restricts the copied functions to the states and operations that the built-in model has too. */
function changesForOwnStep(model: AnyModel): object {
  const keyed = staleOwner(model, 'stateKey');
  const printed = staleOwner(model, 'describeState');
  const described = staleOwner(model, 'describeOperation');
  return {
    ...(staleOwner(model, 'isReadOnly') && { isReadOnly: undefined }),
    ...(keyed && {
      stateKey: (state: unknown) =>
        isStateOf(keyed, state) ? model.stateKey!(state) : stateContentKey(model.name, state),
    }),
    ...(printed && {
      describeState: (state: unknown) =>
        isStateOf(printed, state) ? model.describeState!(state) : JSON.stringify(state),
    }),
    ...(described && {
      describeOperation: (input: { readonly op: string }, output: unknown) =>
        Object.hasOwn(described.shapes, input.op)
          ? model.describeOperation!(input, output)
          : `${JSON.stringify(input)} -> ${JSON.stringify(output) ?? '?'}`,
    }),
  };
}

function isStateOf({ model }: BuiltIn, state: unknown): boolean {
  return layoutOf(state) === layoutOf(model.init());
}

function layoutOf(state: unknown): string {
  if (typeof state !== 'object' || state === null) return 'primitive';
  return Array.isArray(state) ? 'array' : `{${Object.keys(state).join()}}`;
}
