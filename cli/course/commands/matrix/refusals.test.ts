import { expect, test } from 'vitest';
import { matrixCommand, type MatrixCommandOptions } from './matrix.ts';

const usual: MatrixCommandOptions = { most: '1', ranges: '1', passes: '1' };

test.each<[string, Partial<MatrixCommandOptions>, RegExp]>([
  ['R99', {}, /^unknown bug "R99"/],
  ['R13', { most: '0' }, /^--most: expected a positive integer/],
  ['R13', { most: '100001' }, /^--most: 100001 is too large; the maximum is 100000/],
  ['R13', { ranges: 'x' }, /^--ranges: expected a positive integer/],
  ['R13', { official: true, passes: '1.5' }, /^--passes: expected a positive integer/],
  ['R13', { jobs: '0' }, /^--jobs: expected an integer/],
  ['R13', { scenario: ['kv/chaos'] }, /^--scenario: none of kv\/chaos belongs to the same lab/],
  ['R13', { scenario: ['nosuch/*'] }, /^no scenario matches "nosuch/],
  ['R13', { lab: '5' }, /^--lab: none of the selected bugs belongs to lab 5/],
])('a matrix of %s with %o is rejected before anything runs', async (id, options, message) => {
  await expect(matrixCommand([id], { ...usual, ...options })).rejects.toThrow(message);
});
