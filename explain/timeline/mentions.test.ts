import { expect, test } from 'vitest';
import { valueText } from '../../harness/value-text.ts';
import { fieldsIn, quoteWithMentions } from './mentions.ts';

test("a field that the failure's message quotes is not abbreviated", () => {
  const reply = { err: 'ErrWrongLeader', leader: 1, isMaybe: true };
  const quote = (message: string): string =>
    quoteWithMentions([], fieldsIn(message), reply, 24, (room) => valueText(reply, room));

  expect(quote('a reply had isMaybe: true')).toContain('isMaybe:true');
  expect(quote('a reply had isMaybe: false')).not.toContain('isMaybe');
});
