import { HistoryError } from '../history/history-error.ts';
import { shown } from '../model/excerpt.ts';
import type { CasRegisterInput, CasRegisterOutput } from '../models/cas-register.ts';
import type { Operation } from '../history/operation.ts';
import { EventPairing, type EventType, type LogEvent } from './event-pairing.ts';
import { parseInteger } from './exact-numbers.ts';
import { type NumberedLine, numberedLines } from './lines.ts';

const EVENT =
  /^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)\s+(.+)$/;
const NEMESIS = /^INFO\s+jepsen\.util\s+-\s+:nemesis\s/;
const NUMBER = /^-?\d+$/;
const PAIR = /^\[(-?\d+)\s+(-?\d+)\]$/;
const TIMED_OUT = ':timed-out';

type Pairing = EventPairing<CasRegisterInput, CasRegisterOutput>;

/**
 * Parses the log of Jepsen's etcd test, which has one register for the `cas-register` model.
 *
 * `INFO jepsen.util - PROCESS :invoke|:ok|:fail|:info :read|:write|:cas nil|N|[A B]|:timed-out`
 *
 * - `:info`: the outcome is unknown, so the operation stays pending.
 * - `:fail :cas`: the comparison failed.
 * - `:fail :write`: the write had no effect and is omitted.
 * - `:fail :read :timed-out`: the read returned an unknown value.
 *
 * @throws HistoryError with the line number
 */
export function parseJepsenLog(text: string): Operation<CasRegisterInput, CasRegisterOutput>[] {
  const pairing: Pairing = new EventPairing();
  for (const line of numberedLines(text)) {
    if (NEMESIS.test(line.text)) continue;
    const match = EVENT.exec(line.text);
    if (match === null) {
      throw new HistoryError(
        'expected "INFO  jepsen.util - PROCESS :invoke|:ok|:fail|:info :read|:write|:cas VALUE", ' +
          `got ${shown(line.text)}`,
        { line: line.number },
      );
    }
    const [, process, type, name, value] = match as unknown as [
      string,
      string,
      string,
      string,
      string,
    ];
    const event: LogEvent = {
      line: line.number,
      process: parseInteger(process),
      type: type as EventType,
      name,
    };
    record(pairing, event, { ...line, text: value });
  }
  return pairing.operations;
}

function record(pairing: Pairing, event: LogEvent, value: NumberedLine): void {
  if (event.type === 'invoke') pairing.begin(event, parseInput(event.name, value));
  else if (event.type === 'info') pairing.abandon(event);
  else if (event.type === 'ok') pairing.return(event, parseOutput(event.name, value));
  else if (event.name === 'cas') pairing.return(event, { ok: false });
  else if (event.name === 'read' && value.text === TIMED_OUT) pairing.return(event, {});
  else pairing.discard(event);
}

function parseInput(name: string, value: NumberedLine): CasRegisterInput {
  if (name === 'read') return { op: 'read' };
  if (name === 'write') return { op: 'write', value: parseNumber(value) };
  const pair = PAIR.exec(value.text);
  if (pair === null) throw unexpected(value, 'a pair like [1 2]');
  return { op: 'cas', from: parseInteger(pair[1]!), to: parseInteger(pair[2]!) };
}

function parseOutput(name: string, value: NumberedLine): CasRegisterOutput {
  if (name === 'cas') return { ok: true };
  if (name === 'write') return {};
  return { value: value.text === 'nil' ? null : parseNumber(value) };
}

function parseNumber(value: NumberedLine): number | string {
  if (!NUMBER.test(value.text)) throw unexpected(value, 'a number');
  return parseInteger(value.text);
}

function unexpected(value: NumberedLine, expected: string): HistoryError {
  return new HistoryError(`expected ${expected}, got ${shown(value.text)}`, {
    line: value.number,
    field: 'value',
  });
}
