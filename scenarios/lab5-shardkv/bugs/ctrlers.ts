import type { Bug } from '../../../framework/pack/define-pack.ts';
import { ctrlerRules } from '../../../shardkv/index.ts';
import { withClerkRule, withCtrlerPort, withCtrlerRule } from './parts.ts';

/** Known bugs in controllers and clerks. */
export const ctrlerBugs: readonly Bug[] = [
  {
    id: 'S9',
    title: 'A controller replaces the interrupted change with a different one',
    guarantee: 'each number identifies one configuration',
    lesson:
      'Some shards have already moved for the interrupted change. If a controller withdraws ' +
      'that change, or replaces it with another one of the same number, those shards stay in ' +
      'groups that clients never ask for them.',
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
      'The delayed controller had already moved all of its shards, so no group had a chance ' +
      'to reject it. Before it publishes its configuration, it must check in the ' +
      'configuration store that no later change has completed.',
    scenarios: ['shardkv/late-ctrler'],
    layers: withCtrlerRule({ mayReplace: (current, { num }) => current?.num !== num }),
  },
  {
    id: 'S13',
    title: 'The clerk forgets earlier attempts when it switches groups',
    guarantee: 'ErrVersion means that the put was not applied',
    lesson:
      'Suppose that the old group applies a put, its reply is lost, and the shard moves. The ' +
      'new group rejects the retry, because the version has already increased. The clerk ' +
      'must remember its attempt at the old group, and return ErrMaybe instead of ' +
      'ErrVersion.',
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
      'If shards move one at a time, a move that involves a dead group blocks all later ' +
      "moves, even those between live groups. The course's tests miss this, because they do " +
      'not read moved shards before the whole change completes.',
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
      'After the delete and before the install, the only copy of the shard is in the ' +
      "controller's memory. The bug stays hidden until the controller crashes at that point.",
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
