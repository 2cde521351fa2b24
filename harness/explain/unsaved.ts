/** The story of a change that a node did not save before it crashed. */
import type { Draft } from './choose-steps.ts';
import type { Step } from './recording.ts';
import { fieldOf, hasNote, isNodeStart, type RunEvent, type RunIndex } from './run-index.ts';

/**
 * Finds the latest crash before which a node changed a field that it restores at a restart, sent a
 * message, and did not write to its disk.
 */
export function unsavedStory(index: RunIndex): Draft | undefined {
  const restored = new Set(
    [...index.nodes].flatMap((node) => restoredFields(index, index.eventsOf(node))),
  );
  const fieldChanged = (step: Step): string | undefined => {
    const site = index.siteOf(step);
    const field = site.kind === 'call' ? /([\w$#]+)\.[\w$]+\(/.exec(site.text)?.[1] : fieldOf(site);
    const isChange = site.kind === 'call' || index.isChange(step);
    return isChange && restored.has(field ?? '') ? field : undefined;
  };
  for (const crash of index.events.filter((event) => hasNote(event, 'crash')).toReversed()) {
    for (const { node } of crash.notes.filter(({ kind }) => kind === 'crash')) {
      const unsaved = sinceLastSave(index.eventsOf(node), crash);
      const event = unsaved.find(({ steps }) => steps.some((step) => fieldChanged(step)));
      if (event === undefined) continue;
      if (!unsaved.slice(unsaved.indexOf(event)).some((later) => hasNote(later, 'send'))) continue;
      const fields = new Set(event.steps.flatMap((step) => fieldChanged(step) ?? []));
      return {
        kind: 'unsaved',
        title: `${node} changed ${[...fields].join(' and ')}, and crashed without saving again`,
        candidates: [
          { event, bonus: (step) => (fieldChanged(step) === undefined ? -0.5 : 4) },
          { event: { ...crash, node }, bonus: () => -Infinity },
        ],
      };
    }
  }
  return undefined;
}

/** Returns a node's events between its last save and a crash. */
function sinceLastSave(events: readonly RunEvent[], crash: RunEvent): RunEvent[] {
  const before = events.filter(({ record }) => record.event < crash.record.event);
  const saved = before.findLastIndex((one) => hasNote(one, 'save') || isNodeStart(one.record));
  return before.slice(saved + 1);
}

/**
 * Returns the fields that a node reads back at a restart. Its code then sees values that it did not
 * see at its first start: it copies them into fields, or they are objects with such fields.
 */
function restoredFields(index: RunIndex, events: readonly RunEvent[]): string[] {
  const starts = events.filter(({ record }) => isNodeStart(record));
  const [first, ...restarts] = starts.map((start) => index.wholeStart(start).steps);
  const initial = new Set(first?.map((step) => step.at(-1)));
  return restarts.flat().flatMap((step) => {
    const site = index.siteOf(step);
    const value = step.at(-1);
    if (typeof value !== 'string' || initial.has(value) || site.kind === 'function') return [];
    const keys = [...value.matchAll(/([\w$]+): (?!function)/g)].map(([, key]) => key!);
    if (site.kind === 'assignment') {
      // Deadlines and cursors also differ between starts, but come from something of another name.
      const source = /= [\w$#.?]*?([\w$]+)( \?\? .*)?$/.exec(site.text)?.[1];
      const field = fieldOf(site) ?? '';
      return source?.toLowerCase() === field.replace('#', '').toLowerCase() ? field : [];
    }
    return site.kind === 'variable' ? keys : [];
  });
}
