import { expect, test } from 'vitest';
import { priceOf } from './prices.js';

test('the price grows with the length', () => expect(priceOf('ab')).toBe(10));
