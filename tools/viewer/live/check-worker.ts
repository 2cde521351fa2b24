/** The web worker that checks a pasted history, so that the page stays responsive. */
import { formatOf, models, transactionModels } from '../../../porcupine-ts/index.ts';
import { checkHistory, levelsOf } from '../../../framework/definitions/judge/check-history.ts';
import {
  duplicateWarnings,
  checkerWarnings,
} from '../../../framework/definitions/judge/history-messages.ts';
import { defaultModelName } from '../../../framework/definitions/judge/model-of-format.ts';
import { judgedPage } from '../../../framework/report/page/judged-page.ts';
import { savedReading, withPending } from '../../../framework/definitions/judge/run-reading.ts';
import { readHistoryFile } from '../../../framework/definitions/judge/read-history-file.ts';
import { openRecorded } from '../../../porcupine-ts/formats/recorded/recorded-file.ts';

/** The worker's reply: the encoded page of the history, or the error that prevented the check. */
export type Judged = { readonly page: Uint8Array } | { readonly why: string };

/** Descriptions of operations and states are shortened to this many characters. */
const MAX_TEXT_LENGTH = 400;

/** The linearizability search gives up after this many steps, which takes a few seconds. */
const MAX_STEPS = 20_000_000;

/** A history to check. */
export interface CheckRequest {
  readonly text: string;
  /** The name of the model, or `''` to infer it from the history. */
  readonly model: string;
  /** The consistency or isolation level, or `''` for the strongest one that the model has. */
  readonly level: string;
}

function checkToPage({
  text: pasted,
  model: chosen,
  level: chosenLevel,
}: CheckRequest): Uint8Array {
  const format = formatOf(pasted);
  const opened =
    format === 'jsonl'
      ? openRecorded(pasted)
      : { start: pasted, chunks: [pasted].values(), warnings: [] };
  const text = opened.start;
  // The history of a Faultlab run names its model in the first line.
  const [, name = ''] = /^\s*\{[^\n]*"model":"([\w-]+)"/.exec(text) ?? [];
  const builtIn = new Map(Object.entries({ ...models, ...transactionModels }));
  const usual =
    builtIn.get(chosen) ?? builtIn.get(name) ?? builtIn.get(defaultModelName(text, format))!;
  const parsed = readHistoryFile(opened, { format, model: usual, isChosen: chosen !== '' });
  const { model, history: recorded, annotations, failed = [], warnings = [] } = parsed;
  const ofRun = savedReading(text, model.name);
  const level = chosenLevel || (ofRun?.level ?? '');
  const levels = levelsOf(model);
  if (level !== '' && !levels.includes(level)) {
    const advice = `Choose another model, or one of its levels: ${levels.join(', ')}.`;
    throw new Error(`The model ${model.name} has no level "${level}". ${advice}`);
  }
  const history = withPending(recorded, model, ofRun);
  const algorithm = 'auto';
  const limits = (): { maxSteps: number } => ({ maxSteps: MAX_STEPS });
  const outcome = checkHistory({
    model,
    history,
    failed,
    lacksClients: parsed.lacksClients,
    algorithm,
    limits,
    level: level || undefined,
  });
  const file = 'pasted history';
  const allWarnings = [
    ...checkerWarnings(outcome, ofRun?.warning),
    ...warnings,
    ...duplicateWarnings(outcome),
  ];
  const encode = judgedPage(
    { ...outcome, file, annotations, warnings: allWarnings, algorithm },
    file,
  );
  return encode(MAX_TEXT_LENGTH);
}

addEventListener('message', ({ data }: MessageEvent<CheckRequest>) => {
  let reply: Judged;
  try {
    reply = { page: checkToPage(data) };
  } catch (error) {
    reply = { why: error instanceof Error ? error.message : String(error) };
  }
  postMessage(reply);
});
