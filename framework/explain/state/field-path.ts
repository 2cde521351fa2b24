/** Reads and writes the paths that name a part of a node's state, such as `log[3].term`. */
import type { StateObject } from '../../definitions/recording/state-log.ts';
import { capturedText } from '../../common/value-text.ts';
import { SIZE_KEYS, type Key } from './object-history.ts';

/** Matches one step of a path: a key in brackets, which may have quotes, or a name. */
const STEP =
  /\["((?:[^"\\]|\\.)*)"\]|\['([^']*)'\]|\[([^\]]+)\]|(?:^|\.)(?:"([^"]*)"|([^\s.[\]]+))/gy;

/** Returns the names and keys of a path, without a leading `this`. Undefined if it is no path. */
export function parsePath(printed: string): string[] | undefined {
  const text = printed.replaceAll(/^disk |\?\.(?=\[)|[?!](?=[.[])/g, '');
  const steps = [...text.matchAll(STEP)];
  if (steps.length === 0 || steps.map(([all]) => all).join('') !== text) return undefined;
  const path = steps.map((step) => (step[1] ?? step[2] ?? step[3] ?? step[4] ?? step[5])!);
  return path[0] === 'this' && path.length > 1 ? path.slice(1) : path;
}

/** Returns the keys that a step of a path can mean: a name, a private name, or a map's string. */
export function keysNamed(step: string): string[] {
  return [step, `#${step}`, `"${step}"`];
}

/** Appends a key of an object to that object's path. */
export function pathTo(path: string, { kind }: StateObject, key: Key): string {
  const isMember = kind !== 'object' && kind !== 'scope' && key !== SIZE_KEYS[kind];
  if (isMember) return `${path}[${capturedText(String(key))}]`;
  if (/^#?[\p{L}_$][\p{L}\d_$]*$/u.test(String(key)))
    return path === '' ? `${key}` : `${path}.${key}`;
  return `${path}[${/^\d+$/.test(String(key)) ? key : capturedText(JSON.stringify(key))}]`;
}
