/** The story of a disk write that a crash lost, although the node had already acted on it. */
import type { TraceRecord } from '../../sim/index.ts';
import type { Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/** Matches a call that writes to a file. */
const WRITE = /\b(write|append)\w*\(/i;

/** Finds the latest crash that lost writes, one of which led to a message before any fsync. */
export function lostWritesStory(index: RunIndex): Draft | undefined {
  for (const crash of index.events.toReversed()) {
    const settled = crash.notes.find(({ kind, label }) => kind === 'save' && label === 'settle');
    if (settled === undefined) continue;
    const { unsynced, survived } = settled.payload as { unsynced: number; survived: number };
    if (survived === unsynced) continue;
    const { node } = settled;
    const own = index.events.filter(
      (event) => event.node === node && event.record.event <= crash.record.event,
    );
    const writes = own.flatMap((event) =>
      event.notes.filter(isWrite).map((note) => ({ event, file: note.payload })),
    );
    const lost = writes
      .slice(-unsynced)
      .findLast(({ event, file }) => isAnnouncedEarly(own.slice(own.indexOf(event)), file));
    if (lost === undefined) continue;
    const bonus = (step: Step): number => (WRITE.test(index.siteOf(step).text) ? 4 : 0);
    return {
      kind: 'unsaved',
      title:
        `${node} sent a message before its write to ${String(lost.file)} was synced, ` +
        'and a crash lost unsynced writes',
      candidates: [
        { event: lost.event, bonus },
        { event: { ...crash, node }, bonus: () => -Infinity },
      ],
    };
  }
  return undefined;
}

function isWrite({ kind, label }: TraceRecord): boolean {
  return kind === 'save' && (label === 'write' || label === 'append');
}

/**
 * Returns true if the first event, or one that it caused, sent a message after writing the file and
 * before any fsync of that file.
 */
function isAnnouncedEarly(events: readonly RunEvent[], file: unknown): boolean {
  const caused = new Set([events[0]!.record.event]);
  let isWritten = false;
  for (const event of events) {
    if (caused.has(event.record.cause)) caused.add(event.record.event);
    for (const note of [event.record, ...event.notes]) {
      if (isWrite(note) && note.payload === file) isWritten = true;
      if (!isWritten) continue;
      if (note.label === 'fsync' && note.payload === file) return false;
      if (note.kind === 'send' && caused.has(event.record.event)) return true;
    }
  }
  return false;
}
