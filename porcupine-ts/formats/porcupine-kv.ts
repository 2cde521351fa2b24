import { HistoryError } from '../history/history-error.ts';
import type { AppendInput, AppendOutput } from '../models/append.ts';
import { excerpt, shown } from '../model/excerpt.ts';
import type { Operation } from '../history/operation.ts';
import { ednText, parseEdnMap } from './edn-map.ts';
import { EventPairing, type EventType, type LogEvent } from './event-pairing.ts';
import { parseInteger } from './exact-numbers.ts';
import { numberedLines } from './lines.ts';

/** One line of a Porcupine key/value log, which is the start or the end of an operation. */
interface KvEvent extends LogEvent {
  readonly key: string;
  /** The value, or undefined for nil. */
  readonly value: string | undefined;
}

/**
 * Parses the key/value logs in Porcupine's test data, for the `append` model. Each line is an EDN
 * map: `{:process N, :type :invoke|:ok|:fail|:info, :f :get|:put|:append, :key "K", :value
 * nil|"V"}`.
 *
 * A `:fail` operation had no effect and is omitted. An `:info` operation stays pending.
 *
 * @throws HistoryError with the line number and field
 */
export function parsePorcupineKv(text: string): Operation<AppendInput, AppendOutput>[] {
  const pairing = new EventPairing<AppendInput, AppendOutput>();
  for (const line of numberedLines(text)) {
    const event = parseEvent(parseEdnMap(line), line.number);
    if (event.type === 'invoke') pairing.begin(event, inputOf(event));
    else if (event.type === 'ok') pairing.return(event, outputOf(event, pairing.inputOf(event)));
    else if (event.type === 'fail') pairing.discard(event);
    else pairing.abandon(event);
  }
  return pairing.operations;
}

function inputOf({ line, name, key, value }: KvEvent): AppendInput {
  if (name === 'get') return { op: 'get', key };
  const putOrAppend = name === 'put' ? 'put' : 'append';
  if (value === undefined) {
    throw new HistoryError(`expected a string to ${putOrAppend}, got nil`, {
      line,
      field: ':value',
    });
  }
  return { op: putOrAppend, key, value };
}

function outputOf({ line, key, value }: KvEvent, input: AppendInput): AppendOutput {
  if (key !== input.key) {
    throw new HistoryError(`expected ${shown(input.key)} as in the call, got ${shown(key)}`, {
      line,
      field: ':key',
    });
  }
  return input.op === 'get' ? { value: value ?? '' } : {};
}

function parseEvent(fields: ReadonlyMap<string, string>, line: number): KvEvent {
  const field = <T>(
    name: string,
    expected: string,
    read: (written: string) => T | undefined,
  ): T => {
    const written = fields.get(name);
    const value = written === undefined ? undefined : read(written);
    if (value !== undefined) return value;
    throw new HistoryError(`expected ${expected}, got ${excerpt(written ?? 'nothing')}`, {
      line,
      field: `:${name}`,
    });
  };
  const word =
    (...words: readonly string[]) =>
    (written: string): string | undefined =>
      words.find((word) => written === `:${word}`);
  const types = word('invoke', 'ok', 'fail', 'info');
  const value = field('value', 'nil or a string', (written) =>
    written === 'nil' ? { text: undefined } : wrap(ednText(written)),
  );
  return {
    line,
    process: field('process', 'a number', (written) =>
      /^\d+$/.test(written) ? parseInteger(written) : undefined,
    ),
    type: field('type', ':invoke, :ok, :fail or :info', types) as EventType,
    name: field('f', ':get, :put or :append', word('get', 'put', 'append')),
    key: field('key', 'a string', ednText),
    value: value.text,
  };
}

function wrap(text: string | undefined): { readonly text: string } | undefined {
  return text === undefined ? undefined : { text };
}
