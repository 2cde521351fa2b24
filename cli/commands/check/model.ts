/** By which model a history is judged. What runs code or scenarios is loaded only if needed. */
import {
  HistoryError,
  models,
  startingFrom,
  type AnyModel,
  type HistoryFormat,
  type Operation,
} from '../../../porcupine-ts/index.ts';
import { MODEL_OF_FORMAT } from '../../../harness/judge/model-of-format.ts';
import { UsageError } from '../../terminal/errors.ts';

/**
 * The model that the user names, by its name or by a file that exports it.
 * @throws UsageError, UserCodeError if there is none of that name, or the file exports none
 */
export async function modelNamed(name: string): Promise<AnyModel> {
  return /\.[cm]?[jt]s$/i.test(name) ? await ownModel(name) : ours(name);
}

/** The model of the run that a history was kept of, else the default of the format. */
export async function modelOfFile(text: string, format: HistoryFormat): Promise<AnyModel> {
  const ofRun = format === 'jsonl' ? await modelOfRun(text) : undefined;
  return ours(ofRun ?? MODEL_OF_FORMAT[format]);
}

function ours(name: string): AnyModel {
  const model = Object.hasOwn(models, name) ? models[name] : undefined;
  if (model !== undefined) return model;
  const names = Object.keys(models).join(', ');
  throw new UsageError(`--model: no model "${name}"; there are ${names}, or name a file`);
}

async function ownModel(path: string): Promise<AnyModel> {
  const { loadUserCode } = await import('../../../harness/user-code/node-user-code.ts');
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

/** The first line of a history that was kept of a run names its scenario, and mostly the model. */
async function modelOfRun(text: string): Promise<string | undefined> {
  const { model, scenario } = headerOf(text);
  if (typeof model === 'string') return Object.hasOwn(models, model) ? model : undefined;
  if (typeof scenario !== 'string') return undefined;
  const { packs } = await import('../../../scenarios/catalogue.ts');
  const checks = packs
    .flatMap((pack) => pack.scenarios)
    .filter(({ name }) => name === scenario)
    .flatMap((found) => found.checks);
  return checks.find((check) => check.model !== undefined)?.model;
}

function headerOf(text: string): { readonly model?: unknown; readonly scenario?: unknown } {
  const [first = ''] = text.trimStart().split('\n', 1);
  if (!first.includes('"kind"')) return {};
  try {
    return JSON.parse(first) as { model?: unknown; scenario?: unknown };
  } catch {
    // The reader of the history says what is wrong with it.
    return {};
  }
}

/** The model and the history, from the state that the user says. */
export function begun(
  model: AnyModel,
  history: readonly Operation<unknown, unknown>[],
  text: string | undefined,
): { readonly model: AnyModel; readonly history: readonly Operation<unknown, unknown>[] } {
  if (text === undefined) return { model, history };
  const state = parseState(text);
  try {
    const begun = startingFrom(model, history, state);
    return begun === undefined
      ? { model: { ...model, init: () => state }, history }
      : { model, history: begun };
  } catch (error) {
    if (error instanceof HistoryError) error.message = `--initial: ${error.message}`;
    throw error;
  }
}

/** JSON as such; anything else is text. */
function parseState(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
