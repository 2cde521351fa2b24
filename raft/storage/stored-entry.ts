/**
 * The JSON form of a log entry. A command may contain bytes, bigints, -0 and numbers that are not
 * finite, which JSON would change. Such a command is stored as text in which every string starts
 * with a letter for its type.
 */
import type { LogEntry } from '../core/messages.ts';

export type StoredEntry = readonly [term: number, command: unknown, isTagged?: true];

export function encodeEntry({ term, command }: LogEntry): StoredEntry {
  return needsTags(command) ? [term, JSON.stringify(command, addTag), true] : [term, command];
}

export function decodeEntry([term, command, isTagged]: StoredEntry): LogEntry {
  return { term, command: isTagged === true ? JSON.parse(command as string, removeTag) : command };
}

function needsTags(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value) || Object.is(value, -0);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  return value instanceof Uint8Array || Object.values(value).some(needsTags);
}

function addTag(_key: string, value: unknown): unknown {
  if (typeof value === 'string') return `s${value}`;
  if (typeof value === 'number') return Object.is(value, -0) ? 'n-0' : `n${value}`;
  if (typeof value === 'bigint') return `i${value}`;
  return value instanceof Uint8Array ? `b[${value.join()}]` : value;
}

function removeTag(_key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const [tag, text] = [value[0], value.slice(1)];
  if (tag === 'n') return Number(text);
  if (tag === 'i') return BigInt(text);
  return tag === 'b' ? Uint8Array.from(JSON.parse(text) as number[]) : text;
}
