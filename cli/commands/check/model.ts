/**
 * Selects the model for a history. The code loader and the scenarios are imported only if needed.
 */
import {
  HistoryError,
  models,
  parseJsonExactly,
  rwRegisterModel,
  startingFrom,
  stateOfKey,
  transactionModels,
  type AnyModel,
  type HistoryFormat,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import {
  type HistoryRequest,
  isTransactional,
} from '../../../framework/definitions/judge/check-history.ts';
import { defaultModelName } from '../../../framework/definitions/judge/model-of-format.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { headerOf } from '../../../framework/definitions/judge/run-reading.ts';

const BUILT_IN: Readonly<Record<string, AnyModel>> = { ...models, ...transactionModels };

/**
 * Returns the model with this name, or the model that this file exports.
 * @throws UsageError, UserCodeError if there is no such model
 */
export async function modelNamed(name: string): Promise<AnyModel> {
  return /\.[cm]?[jt]s$/i.test(name) ? await ownModel(name) : builtInModel(name);
}

/** Returns the name of a file's model, if its run had operations that a user has added to a lab. */
export function declaredModelOf(text: string): string | undefined {
  const { model } = headerOf(text);
  return model === 'declared-kv' || model === 'declared-store' ? model : undefined;
}

/**
 * Returns the model of the run that recorded a history, or otherwise the format's default model.
 */
export async function modelOfFile(text: string, format: HistoryFormat): Promise<AnyModel> {
  const ofRun = format === 'jsonl' ? await modelOfRun(text) : undefined;
  return builtInModel(ofRun ?? defaultModelName(text, format));
}

function builtInModel(name: string): AnyModel {
  const model = Object.hasOwn(BUILT_IN, name) ? BUILT_IN[name] : undefined;
  if (model !== undefined) return model;
  const names = Object.keys(BUILT_IN).join(', ');
  throw new UsageError(`--model: unknown model "${name}"; choose one of ${names}, or give a file`);
}

async function ownModel(path: string): Promise<AnyModel> {
  const { loadUserCode } = await import('../../../framework/loader/user-code/node-user-code.ts');
  const { userModules } = await import('../../../scenarios/node-catalogue.ts');
  const exported = Object.values((await loadUserCode(path, userModules)).load());
  const found = [...new Set(exported)].filter(isModel);
  if (found.length === 1) return found[0]!;
  const count = found.length === 0 ? 'no model' : `${found.length} models`;
  throw new UsageError(
    `--model: ${path} exports ${count}; expected one object with name, init and step`,
  );
}

function isModel(value: unknown): value is AnyModel {
  const { name, init, step } = (value ?? {}) as Partial<AnyModel>;
  return typeof name === 'string' && typeof init === 'function' && typeof step === 'function';
}

/** Returns the model that a saved history's header names, or that its scenario uses. */
async function modelOfRun(text: string): Promise<string | undefined> {
  const { model, scenario } = headerOf(text);
  if (typeof model === 'string') return Object.hasOwn(BUILT_IN, model) ? model : undefined;
  if (typeof scenario !== 'string') return undefined;
  const { packs } = await import('../../../scenarios/catalogue.ts');
  const checks = packs
    .flatMap((pack) => pack.scenarios)
    .filter(({ name }) => name === scenario)
    .flatMap((found) => found.checks);
  return checks.find((check) => check.model !== undefined)?.model;
}

/** Applies `--initial`, by changing either the history or the model's initial state. */
export function withInitialState(
  model: AnyModel,
  history: readonly Operation<unknown, unknown>[],
  text: string | undefined,
): Pick<HistoryRequest, 'model' | 'history' | 'initialValueOf'> {
  if (text === undefined) return { model, history };
  const state = parseState(text);
  if (isTransactional(model))
    return { model, history, initialValueOf: registerValues(model, state) };
  try {
    const withInitialState = startingFrom(model, history, state);
    return withInitialState === undefined
      ? { model: { ...model, init: () => state }, history }
      : { model, history: withInitialState };
  } catch (error) {
    if (error instanceof HistoryError) error.message = `--initial: ${error.message}`;
    throw error;
  }
}

/** Returns the initial value of each register, given one value for all keys or an object by key. */
function registerValues(model: AnyModel, state: unknown): HistoryRequest['initialValueOf'] {
  if (model !== rwRegisterModel) {
    throw new UsageError(`--initial: the lists of the model ${model.name} always start empty`);
  }
  const byKey = typeof state === 'object' && state !== null && !Array.isArray(state);
  for (const value of byKey ? Object.values(state) : [state]) {
    if (value === null || typeof value === 'string' || typeof value === 'number') continue;
    throw new UsageError(
      `--initial: expected a string, a number or null, not ${JSON.stringify(value)}`,
    );
  }
  return (key) => (byKey ? (stateOfKey(state, key) ?? null) : state) as string | number | null;
}

/** Parses a value as JSON, or returns it as a string if it is not JSON. */
export function parseState(text: string): unknown {
  try {
    return parseJsonExactly(text);
  } catch {
    return text;
  }
}
