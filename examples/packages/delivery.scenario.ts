/** Tests a package that promises to deliver each message once and in order. */
import { nodeProgram } from 'faultlab/nodejs';
import { defineScenario, z } from 'faultlab';

const PROGRAMS = {
  aedes: { server: './mqtt/broker.js', client: './mqtt/clients.js' },
  'socket.io': { server: './socket-io/server.js', client: './socket-io/client.js' },
};

export default defineScenario({
  name: 'delivery',
  description: 'each of four messages arrives once, in order',
  params: z.object({
    server: z.enum(['aedes', 'socket.io']).default('aedes').describe('the package'),
  }),
  // The sessions are in memory.
  autoFaults: { crash: false, reset: true, maxMs: 3000 },
  setup(t) {
    const lines: string[] = [];
    const onOutput = (line: string): void => void lines.push(line);
    for (const [id, file] of Object.entries(PROGRAMS[t.params.server]))
      t.addNode(id, nodeProgram(file, { onOutput, failOnUncaught: true }));
    return lines;
  },
  async run(t, lines) {
    await t.sleep(1000);
    t.heal();
    await t.sleep(10_000);
    // Socket.IO promises nothing if it has told the application that a session was not recovered.
    if (lines.filter((line) => line === 'new session').length > 1) return;
    const received = lines.flatMap((line) => /^received (.*)/.exec(line)?.[1] ?? []).join(' ');
    t.expect('exactly once', received === 'm1 m2 m3 m4', () => ({
      kind: 'wrong messages',
      message: `the client received [${received}]`,
    }));
  },
});
