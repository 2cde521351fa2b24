/** Says at a missed deadline which operation is stuck, or that the operations are only slow. */
import { isAwaited, type HistoryLine } from '../../../definitions/define/history.ts';
import { stuckOperations } from '../../../definitions/judge/subject.ts';
import type { Finding } from '../../../definitions/define/verdict.ts';
import { callText, valueText } from '../../../common/value-text.ts';

/** Operations keep returning if one has returned this recently, in µs. */
const RECENT_US = 1_000_000;

const ARGUMENT_ROOM = 40;

/** Adds a note to a missed deadline. Its message stays, because saved results contain it. */
export function withStuckOperations(
  finding: Finding,
  lines: readonly HistoryLine[],
  nowUs: number,
): Finding {
  const note = describeProgress(lines, nowUs);
  return note === undefined
    ? finding
    : { ...finding, note: [note, finding.note ?? []].flat().join('\n') };
}

function describeProgress(lines: readonly HistoryLine[], nowUs: number): string | undefined {
  const [oldest] = stuckOperations(lines, nowUs);
  const sinceUs = oldest?.invokedUs ?? nowUs - RECENT_US;
  const returned = lines.filter(
    ({ status, completedUs = -Infinity }) => status !== 'failed' && completedUs > sinceUs,
  );
  if (oldest === undefined) {
    const isSlow = returned.length > 0 && isAwaited(lines.at(-1)!) && sinceUs > 0;
    return isSlow
      ? `Operations were still returning: ${returned.length} in the last second.`
      : undefined;
  }
  const { client, label, input } = oldest;
  const call = label ?? callText(input, (value) => valueText(value, ARGUMENT_ROOM));
  const isAlone = returned.some(({ completedUs }) => nowUs - completedUs! < RECENT_US);
  const others = isAlone ? ', while other operations return' : '';
  return `${client} has been waiting for ${call} since ${(sinceUs / 1e6).toFixed(3)} s${others}.`;
}
