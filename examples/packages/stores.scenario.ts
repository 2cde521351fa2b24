/** Tests a package that stores values in files. `--set store=NAME` selects a file in stores/. */
import { nodeProgram } from 'faultlab/nodejs';
import { defineScenario, z } from 'faultlab';

export default defineScenario({
  name: 'stores',
  description: 'a store can be read after a restart, and has what it has acknowledged',
  params: z.object({ store: z.string().default('write-file-atomic').describe('the package') }),
  // Few of these packages promise to survive a power failure, so the disk keeps unsynced writes.
  autoFaults: { all: false, crash: true, disk: true, maxMs: 3000 },
  setup(t) {
    const saved = new Map<string, number>();
    const progress = { isDone: false, last: '' };
    const onOutput = (line: string): void => {
      const [word, key = '', version] = line.split(' ');
      const [now, before] = [Number(version), saved.get(key) ?? 0];
      const message = `version ${before} of ${key} was saved, but the store has version ${now}`;
      if (word === 'found')
        t.expect('saved values survive', now >= before, () => ({ kind: 'lost', message }));
      if (word === 'saved') saved.set(key, now);
      if (word === 'done') progress.isDone = true;
      if (word === 'error') progress.last = line;
    };
    t.addNode('app', nodeProgram(`./stores/${t.params.store}.js`, { onOutput, restartMs: 100 }));
    return progress;
  },
  async run(t, progress) {
    const problem = () =>
      progress.isDone ? undefined : { kind: 'stuck', message: `the store fails: ${progress.last}` };
    await t.sleep(4000);
    t.heal();
    await t.sleep(4000);
    t.crash('app');
    progress.isDone = false;
    t.restart('app');
    await t.eventually('the store works after a restart', 10_000, problem);
  },
});
