/**
 * Upgrades the Go recordings that were saved before version 0.7.0. Their reads and writes have only
 * a name and a text. The patterns here describe that stored format, so they must not follow changes
 * to the recorder.
 */
import type {
  Read,
  Recording,
  ValueKind,
  Write,
} from '../../../framework/definitions/recording/recording.ts';

const KINDS: readonly (readonly [RegExp, ValueKind])[] = [
  [/^"[[{]|^\[[1-9]\d* bytes/, 'encoded'],
  [/^\w+ \{…\}$/, 'opaque'],
  [/^\[/, 'list'],
  [/^\{|^map\[/, 'object'],
];

/** Adds the field of each location and the kind of each value. */
export function withKinds(recording: Recording): Recording {
  const events = recording.events.map((event) => ({
    ...event,
    dependencies: event.dependencies?.map((step) => ({
      ...step,
      reads: step.reads.map(upgraded),
      writes: step.writes.map(upgraded),
    })),
  }));
  return { ...recording, events };
}

function upgraded<T extends Read | Write>(access: T): T {
  const field = /(\w+)(?:\[.*\])?$/.exec(access.name)?.[1];
  return { ...access, field, kind: KINDS.find(([start]) => start.test(access.value))?.[1] };
}
