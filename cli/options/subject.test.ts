import { expect, test } from 'vitest';
import { subject } from './subject.ts';

test.each([
  ['.faultlab/test/raft1/TestMissing/1', /"faultlab test"/],
  ['./.faultlab/grade/missing/1', /"faultlab grade"/],
  ['.faultlab/missing/1', /"faultlab run"/],
  ['./missing/test', /no such file or folder$/],
])('the error for the missing run %s matches %s', (path, message) => {
  expect(() => subject(path, {})).toThrow(message);
});
