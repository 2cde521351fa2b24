import type { MessagesView, MessageLabel, Sent } from '../../framework/pack/view.ts';
import type { AssignReply, Attempt, CompleteArgs, CompleteReply } from '../../mapreduce/index.ts';

const formatTask = ({ kind, task }: Pick<Attempt, 'kind' | 'task'>): string => `${kind} ${task}`;

/** Labels for the messages between the workers and the coordinator. */
export const mapReduceWords: MessagesView = {
  kind: 'messages',
  words: {
    assign: () => 'work?',
    'assign.reply': (reply: AssignReply, { to }: Sent): MessageLabel => {
      if (reply.kind === 'wait' || reply.kind === 'exit') return { short: reply.kind };
      const output = reply.kind === 'reduce' ? `, which writes mr-out-${reply.task}` : '';
      return { short: formatTask(reply), told: `assigns ${formatTask(reply)} to ${to}${output}` };
    },
    complete: (attempt: CompleteArgs) => `${formatTask(attempt)} done`,
    'complete.reply': (
      { isFirst }: CompleteReply,
      { to, request }: Sent<CompleteArgs>,
    ): MessageLabel => {
      if (isFirst) return { short: 'accepted' };
      const told =
        `ignores the completion of ${formatTask(request)} by ${to}, because another attempt ` +
        'finished first';
      return { short: 'too late', told };
    },
    changes: () => 'valid outputs?',
    'changes.reply': () => 'changes',
  },
};
