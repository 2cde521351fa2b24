/** Tests a package that synchronizes a Yjs document. `--set engine=NAME` selects files in sync/. */
import { nodeProgram } from 'faultlab/nodejs';
import { defineScenario, z } from 'faultlab';

export default defineScenario({
  name: 'sync',
  description: 'two editors end with the same six items',
  params: z.object({ engine: z.string().default('y-websocket').describe('the package') }),
  // The clients have the whole document, so they can restore a server that has lost it.
  autoFaults: { crash: ['server'], reset: true, maxMs: 3000 },
  setup(t) {
    t.addNode(
      'server',
      nodeProgram(`./sync/${t.params.engine}-server.js`, { failOnUncaught: true }),
    );
    const editor = nodeProgram(`./sync/${t.params.engine}-client.js`, {
      failOnUncaught: true,
      onOutput: (line, _, env) => line.startsWith('list ') && env.show({ list: line.slice(5) }),
    });
    t.addNodes(['ann', 'bob'], editor);
  },
  async run(t) {
    await t.sleep(1000);
    t.heal();
    await t.eventually('the editors converge', 120_000, (state) => {
      const [ann, bob] = ['ann', 'bob'].map((id) => String(state.get(id)?.get('list')));
      return ann === bob && ann!.split(',').length === 6
        ? undefined
        : { kind: 'diverged', message: `ann has ${ann}, and bob has ${bob}` };
    });
  },
});
