import { describe, expect, test } from 'vitest';
import { FileError } from '../../common/file-error.ts';
import { parseTrace } from './trace-file.ts';

const HEADER = { format: 1, kind: 'trace', level: 'full', scenario: 'kv/chaos', seed: '7' };
const RECORD = { event: 1, cause: 0, timeUs: 5, kind: 'wake', label: '' };

const read = (...lines: readonly object[]): ReturnType<typeof parseTrace> =>
  parseTrace(lines.map((line) => `${JSON.stringify(line)}\n`).join(''), 'trace.ndjson');

describe('a trace file', () => {
  test('round-trips its header and records', () => {
    const message = { ...RECORD, kind: 'message', from: 'a', to: 'b', n: 3, payload: { x: 1 } };
    expect(read(HEADER, RECORD, message)).toEqual({ header: HEADER, records: [RECORD, message] });
  });

  test('may have unknown header fields', () => {
    expect(read({ ...HEADER, comment: 'x' }).header).toEqual(HEADER);
  });

  test.each<[string, object[], RegExp]>([
    ['of a newer version', [{ ...HEADER, format: 2 }], /has format 2, but .*Update Faultlab/],
    ['that is something else', [{ format: 1, kind: 'history' }], /not a trace/],
    ['without a level', [{ ...HEADER, level: undefined }], /line 1: level: /],
    ['with an odd kind', [HEADER, RECORD, { ...RECORD, kind: 'x' }], /line 3: kind: /],
    ['with a negative time', [HEADER, { ...RECORD, timeUs: -1 }], /line 2: timeUs: /],
    ['with an unknown field', [HEADER, { ...RECORD, colour: 1 }], /line 2: .*colour/],
  ])('%s is rejected', (_, lines, message) => {
    expect(() => read(...lines)).toThrow(FileError);
    expect(() => read(...lines)).toThrow(message);
  });

  test('that was cut off names the line', () => {
    const text = `${JSON.stringify(HEADER)}\n{"event":1,`;
    expect(() => parseTrace(text, 't')).toThrow(/^t: line 2: expected JSON/);
  });
});
