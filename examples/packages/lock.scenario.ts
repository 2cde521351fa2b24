/** Tests proper-lockfile with three processes on one disk. */
import { defineScenario } from 'faultlab';
import { nodeProgram } from 'faultlab/nodejs';

export default defineScenario({
  name: 'lock',
  description: 'at most one live process holds the lock',
  // The package documents that a holder that is paused for long can lose its lock.
  autoFaults: { all: false, crash: true, pause: true, slow: true, maxMs: 1000 },
  setup(t) {
    let isHeld = (): boolean => false;
    for (const id of ['p1', 'p2', 'p3']) {
      const program = nodeProgram('./lock/worker.js', {
        restartMs: 100,
        onOutput(line) {
          const { currentIncarnation: life } = t.world.machine(id);
          if (line === 'leaves') isHeld = () => false;
          if (line !== 'enters') return;
          t.expect('mutual exclusion', !isHeld(), 'two processes hold the lock');
          isHeld = () => life!.alive;
        },
      });
      t.addNode(id, program, { disk: 'shared' });
    }
  },
  run: (t) => t.sleep(10_000),
});
