/**
 * Restores the messages of errors in instrumented code. V8 quotes the failing expression, as in
 * `servers is not iterable`, and would quote the recorder's version of it.
 */
import { propertyValue } from '../../../common/introspection.ts';
import type { FailureDetails } from '../../../definitions/judge/result.ts';
import { UNWINDING_EVENTS } from '../../../definitions/recording/recording.ts';

/** The name under which instrumented code expects a `Frame`. */
export const RECORDER = '__faultlabSteps';

const REWRITTEN = new RegExp(
  `[^\\s']*${RECORDER}[^\\s']*( is not a function or its return value)?`,
  'g',
);

/**
 * Gives an error the message with which it has ended the original run. Any other error, which only
 * the user's code has seen, gets `…` in place of the expression.
 * @param event the number of the running event
 */
export function restoreMessage(value: unknown, event: number, original?: FailureDetails): void {
  if (!Error.isError(value)) return;
  const message = propertyValue(value, 'message');
  if (typeof message !== 'string' || !message.includes(RECORDER)) return;
  const [, own] = /^TypeError: (.*)/.exec(original?.reason ?? '') ?? [];
  const ending = message.split(' ').slice(-2).join(' ');
  const isLast = event >= (original?.event ?? Infinity) - UNWINDING_EVENTS;
  const restored = isLast && own?.endsWith(ending) === true ? own : message.replace(REWRITTEN, '…');
  Reflect.set(value, 'message', restored);
}
