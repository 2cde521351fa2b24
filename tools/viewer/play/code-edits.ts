/** Repeats the run on screen whenever the user saves their code. */
import { failureLine, failureName, failureTitle } from '../../../framework/report/failed-check.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { EDITS_PATH } from '../../../framework/report/live/protocol.ts';
import type { LocalCode } from '../../../framework/report/page/playground-config.ts';
import { DISCONNECTED, post } from '../live/channels.ts';
import type { Session } from './session.ts';

/** The maximum number of characters of an error in the banner. */
const MAX_FAILURE_LENGTH = 200;

/** Resolves to the next version of the code. Rejects if the local process has stopped. */
export async function nextVersion(known: number): Promise<number> {
  return (await post(EDITS_PATH, known)) as number;
}

export async function followEdits(session: Session, local: LocalCode): Promise<void> {
  try {
    for (let { version } = local; ;) {
      version = await nextVersion(version);
      void repeat(session);
    }
  } catch {
    session.notify(DISCONNECTED);
  }
}

async function repeat(session: Session): Promise<void> {
  const { player } = session;
  const result = (): RunResult => player.app.model.data.about.result;
  const [before, { spec, activity }] = [result(), session.state];
  session.forgetSystem();
  if (!(await session.show(spec, activity))) return;
  const { sameUntilUs = 0 } = session.state;
  const [failureBefore, failureAfter] = [failureOf(before), failureOf(result())];
  session.store.set({ edit: { sameUntilUs, failureBefore, failureAfter }, sameUntilUs: undefined });
  if (failureAfter === undefined) return;
  if (player.state.view === 'timeline') player.showExplanation();
  else session.skipToResult();
}

function failureOf(result: RunResult): string | undefined {
  if (result.verdict === 'pass') return undefined;
  if (failureName(result) === undefined) return failureTitle(result);
  // A name such as "uncaught error" does not identify the failure without the error's text.
  const line = failureLine(result).replace(/\.$/, '');
  return line.length > MAX_FAILURE_LENGTH ? `${line.slice(0, MAX_FAILURE_LENGTH)}…` : line;
}
