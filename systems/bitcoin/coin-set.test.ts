import { expect, test } from 'vitest';
import { CoinSet } from './coin-set.ts';

const coin = { owner: 'ann', amount: 5 };

test('a coin that one branch spends stays unspent in the other', () => {
  const parent = new CoinSet(new Map([['old', coin]]));
  parent.create('new', coin);
  const [left, right] = [new CoinSet(parent), new CoinSet(parent)];
  left.spend('old');
  left.spend('new');
  const child = new CoinSet(left);

  expect([child.get('old'), child.get('new')]).toEqual([undefined, undefined]);
  expect([right.get('old'), right.get('new')]).toEqual([coin, coin]);
});

test('a coin is found at the start of a very long chain', () => {
  let coins = new CoinSet(new Map([['first', coin]]));
  for (let i = 0; i < 50_000; i++) coins = new CoinSet(coins);

  expect(coins.get('first')).toBe(coin);
});
