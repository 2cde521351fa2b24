import { expect, test } from 'vitest';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import type { ScenarioTester } from '../../framework/harness/run/scenario-tester.ts';
import { toOperation } from '../../porcupine-ts/history/recorded.ts';
import { hashString, Streams } from '../../sim/index.ts';
import { kvIsLinearizable } from '../lab2-kv/checks.ts';
import { isKvExtended } from '../lab2-kv/declared-model.ts';
import { HistoryReader } from './history-reader.ts';

function readerOf(lines: HistoryLine[], counters = { late: 0 }): HistoryReader {
  const t = { plan: { clients: [] }, history: { lines }, world: { network: { counters } } };
  return new HistoryReader(t as unknown as ScenarioTester, kvIsLinearizable);
}

function put(id: number): HistoryLine {
  const input = { op: 'put', key: 'é', value: `v${id}`, version: id };
  return { id, client: `c${id}`, invoked: id, status: 'pending', input, invokedUs: id };
}

const complete = (line: HistoryLine, err: string): HistoryLine =>
  Object.assign(line, { status: 'ok', completed: 1000 + line.id, output: { err } });

test('each read equals a read of the whole history', () => {
  const random = new Streams('1').stream('history');
  const lines: HistoryLine[] = [];
  const reader = readerOf(lines);
  for (let step = 0; step < 200; step++) {
    const pending = lines.filter(({ status }) => status === 'pending');
    if (pending.length === 0 || random.chance(1, 2)) lines.push(put(lines.length));
    else if (random.chance(1, 5)) random.pick(pending).status = 'failed';
    else complete(random.pick(pending), 'OK');
    if (random.chance(1, 3)) continue;
    const all = lines.filter(({ status }) => status !== 'failed').map(toOperation);
    expect([reader.hash(), reader.operations()]).toEqual([hashString(JSON.stringify(lines)), all]);
  }
});

// In a clone with an added operation, such a put is pending from the start.
test.skipIf(isKvExtended)('a put with ErrMaybe becomes pending after a late request', () => {
  const counters = { late: 0 };
  const reader = readerOf([complete(put(0), 'ErrMaybe')], counters);
  const [before] = reader.operations();
  counters.late++;

  expect([before!.return, reader.operations()[0]!.return]).toEqual([1000, undefined]);
});

test('a completed line is read only once, even after one that stays pending', () => {
  let reads = 0;
  const counted = new Proxy(complete(put(1), 'OK'), {
    get: (line, name) => (reads++, Reflect.get(line, name) as unknown),
  });
  const lines = [put(0), counted];
  const reader = readerOf(lines);
  reader.hash();
  const [, copy] = reader.operations();
  reads = 0;
  lines.push(put(2));
  reader.hash();
  reader.operations();

  expect([reads, Object.isFrozen(copy!.input)]).toEqual([0, true]);
});
