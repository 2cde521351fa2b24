/** Finds the changes of a field in code whose objects cannot be recorded. */
import { isComposite } from '../../common/decoded.ts';
import { isChange, type Recording } from '../../definitions/recording/recording.ts';
import { capturedText, shortenedText, valueText } from '../../common/value-text.ts';
import { DELETED, type Changes } from '../timeline/changes.ts';
import { isEqual, pathText } from '../timeline/differences.ts';
import type { FieldChange } from './field-changes.ts';
import { parsePath } from './field-path.ts';

/** Returns the changes that nodes have published, or else those that they have saved. */
export function publishedChanges({ changes }: Changes, path: readonly string[]): FieldChange[] {
  const all = changes.flatMap(({ record: { event, node }, parts }) =>
    parts.flatMap((part) => {
      const rest = remainderOf(part.path.flatMap(splitAtDots), path.flatMap(splitAtDots));
      if (rest === undefined) return [];
      const [old, value] = [part.old, part.value].map((whole) =>
        rest.reduce(partOf, whole === DELETED ? undefined : whole),
      );
      if (isEqual(old, value)) return [];
      const steps = rest.map((step) => (/^\d+$/.test(step) ? Number(step) : step));
      const describe: FieldChange['describe'] = (room) => ({
        path: (part.isOnDisk ? 'disk ' : '') + pathText([...part.path, ...steps]),
        old: old === undefined ? undefined : valueText(old, room),
        value: value === undefined ? undefined : valueText(value, room),
      });
      return [{ event, node, describe, isOnDisk: part.isOnDisk }];
    }),
  );
  const published = all.filter(({ isOnDisk }) => !isOnDisk);
  return published.length > 0 ? published : all;
}

/**
 * Returns the recorded writes whose target is spelled with a path. Go has no other identity.
 * @param withCopies true to include local variables and the fields of literals
 */
export function assignedChanges(
  { events, sites }: Recording,
  path: readonly string[],
  withCopies: boolean,
): FieldChange[] {
  return events.flatMap(({ event, laterUs, node, steps, dependencies = [] }) =>
    dependencies.flatMap(({ id: step, writes }, i) => {
      const [site] = steps[i]!;
      return (sites[site]!.kind === 'function' ? [] : writes)
        .filter((write) => (withCopies && write.old === undefined) || isChange(write))
        .filter(({ name }) => name.includes(path[0]!) && remainderOf(parsePath(name) ?? [], path))
        .map(({ name, old, value }): FieldChange => {
          const short = (text: string, room: number): string =>
            shortenedText(capturedText(text), room, 0);
          const describe: FieldChange['describe'] = (room) => ({
            path: name,
            old: old && short(old, room),
            value: short(value, room),
          });
          return { event, laterUs, node, site, step, describe };
        });
    }),
  );
}

/**
 * Returns the steps of a question's path that lead from a location to the part that it asks for.
 * They are none if the location is within that part, and undefined if the two are unrelated.
 */
function remainderOf(location: readonly string[], path: readonly string[]): string[] | undefined {
  const start = location.findIndex((_, at) =>
    path.every((step, i) => (location[at + i] ?? step) === step),
  );
  return start === -1 ? undefined : path.slice(location.length - start);
}

/** A printed path does not show which dots are part of a name, such as that of a file. */
const splitAtDots = (step: string | number): string[] => String(step).split('.');

function partOf(value: unknown, key: string): unknown {
  return isComposite(value) && Object.keys(value).includes(key) ? value[key] : undefined;
}
