import { expect, test } from 'vitest';
import { valueText } from '../../common/value-text.ts';
import { fieldsIn, mentionsIn, quoteWithMentions } from './mentions.ts';

test("a field that the failure's message quotes is not abbreviated", () => {
  const reply = { err: 'ErrWrongLeader', leader: 1, isMaybe: true };
  const quote = (message: string): string =>
    quoteWithMentions([], fieldsIn(message), reply, 24, (room) => valueText(reply, room));

  expect(quote('a reply had isMaybe: true')).toContain('isMaybe:true');
  expect(quote('a reply had isMaybe: false')).not.toContain('isMaybe');
});

test.each([
  [{ shard: 6 }, 1],
  [{ ShardId: 6 }, 1],
  [{ shards: [5, 6] }, 0],
  [{ shardOwner: 6 }, 0],
])('%j mentions shard 6 %i times', (value, count) => {
  expect(mentionsIn([['shard', 6]], value)).toHaveLength(count);
});
