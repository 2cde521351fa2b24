import type { Bug } from '../../../harness/define/define-pack.ts';
import { ctrlerRules } from '../../../shardkv/index.ts';
import { withClerkRule, withCtrlerPort, withCtrlerRule } from './parts.ts';

/** Known bugs in controllers and clerks. */
export const ctrlerBugs: readonly Bug[] = [
  {
    id: 'S9',
    title: 'A controller replaces the interrupted change with a different one',
    guarantee: 'each number identifies one configuration',
    lesson:
      'Some shards have already moved for the posted change. Withdrawing that change, or ' +
      'replacing it under the same number, strands them in groups that clients never contact.',
    scenarios: ['shardkv/recover-ctrler', 'shardkv/chaos-3'],
    layers: withCtrlerRule({
      unfinished(both) {
        const next = ctrlerRules.unfinished(both);
        const now = both.current.config;
        return next === undefined || now === undefined ? next : { ...now, num: next.num };
      },
    }),
  },
  {
    id: 'S11',
    title: 'A delayed controller publishes a stale configuration',
    guarantee: 'the current configuration never moves backwards',
    lesson:
      'The controller had finished all of its moves, so no group rejected its requests. Only ' +
      'the store shows that later changes have completed since then.',
    scenarios: ['shardkv/late-ctrler'],
    layers: withCtrlerRule({ mayReplace: (current, { num }) => current?.num !== num }),
  },
  {
    id: 'S13',
    title: 'The clerk forgets earlier attempts when it switches groups',
    guarantee: 'ErrVersion means that the put was not applied',
    lesson:
      'A put whose reply was lost moves with its shard. The new group then rejects the retry ' +
      'because the put was already applied, so the clerk must remember its attempt at the old ' +
      'group.',
    scenarios: ['shardkv/lost-reply', 'shardkv/chaos-3'],
    layers: withClerkRule({ carriedOver: (_before, here) => here }),
  },
  {
    id: 'S19',
    title: 'Shards are moved sequentially',
    seam: 'port',
    guarantee: 'a group that is down delays only its own shards',
    class: 'liveness',
    lesson:
      'The first move that needs a dead group blocks all later moves, even those between live ' +
      'groups. No official test checks shards before the change completes.',
    scenarios: ['shardkv/dead-destination'],
    layers: withCtrlerPort({
      async moveAll(_env, moves, moveOne) {
        for (const move of moves) await moveOne(move);
      },
    }),
  },
  {
    id: 'S25',
    title: 'A shard is deleted at the source before the destination has it',
    seam: 'port',
    guarantee: 'at least one group has the data at all times',
    lesson:
      "Between the two steps, the only copy is in the controller's memory. The bug stays " +
      'hidden until the controller crashes at that point.',
    scenarios: ['shardkv/join-basic', 'shardkv/chaos-3'],
    layers: withCtrlerPort({
      async moveOne(_env, move, steps) {
        const state = await steps.freeze(move);
        if (state === undefined) return;
        await steps.delete(move);
        await steps.install(move, state);
      },
    }),
  },
];
