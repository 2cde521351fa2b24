/** Formats a recorded call of a function. */
import pc from 'picocolors';
import type { Trace } from '../../../sim/index.ts';
import { codeLines } from '../../explain/code/code-lines.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import {
  isNormalReturn,
  type RecordedCall,
  type Recording,
} from '../../definitions/recording/recording.ts';
import { capturedText } from '../../common/value-text.ts';
import { valuesText } from '../trace/code-words.ts';
import { CODE_INDENT, recordedLines } from './event.ts';
import { fold } from '../fold.ts';
import { counted } from './run.ts';

/** Returns a call's node, event and arguments, its statements in each event, and its result. */
export function callLines(
  trace: Trace,
  recording: Recording,
  call: RecordedCall,
  width: number,
): string[] {
  const { site, entry, events, omittedEvents } = call;
  const args = entry.writes.map(({ name, value }) => `${name} = ${capturedText(value)}`);
  const lines = events.flatMap((one, i) => {
    const time = timeText(trace.of(one.event)[0]?.timeUs ?? 0);
    const when = `event ${one.event} at ${time} s`;
    const gap =
      i === 1 && omittedEvents > 0 ? `, after ${counted(omittedEvents, 'omitted event')}` : '';
    const heading =
      i === 0
        ? fold(
            `On ${one.node ?? 'no node'} in ${when}: ${site.within}(${args.join(', ')})`,
            width,
          ).map(pc.cyan)
        : [`  Its code continues in ${when}${gap}:`];
    return [...heading, ...recordedLines(recording, one, width)];
  });
  const result = fold(resultText(recording, call), width - CODE_INDENT.length);
  return [...lines, ...result.map((row) => CODE_INDENT + pc.bold(row))];
}

/** Returns the same facts as {@link callLines}, for `--json`. */
export function callData(trace: Trace, recording: Recording, call: RecordedCall): object {
  const { site, entry, events, omittedEvents } = call;
  const { event, node } = events[0]!;
  return {
    ...{ format: 1, kind: 'call', name: site.within, node, event },
    timeUs: trace.of(event)[0]?.timeUs,
    arguments: Object.fromEntries(entry.writes.map((one) => [one.name, capturedText(one.value)])),
    statements: events.flatMap((one) =>
      codeLines(recording, one.steps).map((code) => {
        const { path, line, text } = code;
        return { event: one.event, path, line, text, values: valuesText(code) };
      }),
    ),
    omittedEvents,
    result: resultText(recording, call),
  };
}

function resultText({ sites }: Recording, { end: [index, value] }: RecordedCall): string {
  const site = sites[index]!;
  if (site.kind === 'wait') return `has not returned from the wait at line ${site.line}`;
  // The recorder sees neither the end of a body nor an error that passes through it.
  if (site.kind !== 'return') return 'throws or returns nothing (the recording cannot tell which)';
  if (isNormalReturn(site, value)) return `returns ${capturedText(value ?? 'undefined')}`;
  return value === undefined ? `throws at ${site.text}` : `throws ${capturedText(value)}`;
}
