import type { WatchInvariants } from '../../tools/go/wasm/raft-fields/invariant-watch.ts';
import { problemOf } from '../../framework/harness/run/check-condition.ts';
import { checkClasses } from '../check-classes.ts';
import { Watch } from './invariants/watch.ts';
import { Voters } from './scripted/voters.ts';

/** Creates the checker of Raft's invariants for solutions in Go. */
export const watchRaft: WatchInvariants = (t, ids) => {
  // These runs have no scenario, which would set advice aside.
  const expect: typeof t.expect = (check, holds, problem) => {
    if (checkClasses[check] !== 'advice') t.expect(check, holds, problem);
    else if (!holds) t.advise?.(check, () => problemOf(check, problem));
  };
  const watch = new Watch({ ...t, expect }, ids);
  const voters = new Voters(() => t.world.now());
  return {
    get checksLog() {
      return watch.checksLog;
    },
    began: (id, view) => watch.began(id, view),
    onMessage(id, message) {
      watch.onMessage(id, message);
      voters.onMessage(id, message);
      // A goroutine may have decided on one election just before the vote reset the timer.
      if (voters.hasRecurred()) voters.check({ expectWithin: expect });
    },
  };
};
