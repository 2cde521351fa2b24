/** Tests database.js itself. Run it with `faultlab run check-database.scenario.ts`. */
import { defineScenario } from 'faultlab';
import { nodeProgram, runNodeProgram } from 'faultlab/nodejs';

export default defineScenario({
  name: 'check-database',
  description: 'each connection has its own statements, notifications and transactions',
  setup(t) {
    t.addNode('db', nodeProgram('database.js', { copy: ['data'], failOnUncaught: true }));
    t.addClient('app', async (env) => {
      const { code } = await runNodeProgram(env, 'check-database.js', { failOnUncaught: true });
      t.expect('the program succeeds', code === 0, `it exited with code ${code}`);
    });
  },
});
