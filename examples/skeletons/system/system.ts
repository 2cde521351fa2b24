/**
 * A system of your own: a server that keeps texts, clients that append to them, and an experiment
 * that crashes the server and disturbs the network. It has a mistake. The README says how to find
 * it.
 */
import {
  addTextClient,
  definePack,
  defineScenario,
  drawTextClients,
  finishAfterHealing,
  phaseFields,
  planChaos,
  textsAreLinearizable,
  workFields,
  z,
  type TextClerk,
} from 'faultlab/scenarios';
import type { Env } from 'faultlab/sim';

// --- the protocol -------------------------------------------------------------------------------

interface Request {
  readonly key: string;
  readonly text?: string;
}

/** Keeps all texts on its disk, so that they survive crashes. */
function textServer(env: Env): void {
  const texts = new Map(env.disk.load<[string, string][]>('texts', []));
  env.serve({
    get: ({ key }: Request) => texts.get(key) ?? '',
    append({ key, text = '' }: Request) {
      texts.set(key, (texts.get(key) ?? '') + text);
      env.disk.save('texts', JSON.stringify([...texts]));
      return 'done';
    },
  });
}

/** Asks again until there is an answer. */
function textClerk(env: Env): TextClerk {
  const ask = async (method: string, request: Request): Promise<string> => {
    for (;;) {
      const answer = await env.call('server', method, request);
      if (answer !== undefined) return String(answer);
      await env.sleep(20);
    }
  };
  return {
    get: (key) => ask('get', { key }),
    append: async (key, text) => void (await ask('append', { key, text })),
  };
}

// --- the experiment -----------------------------------------------------------------------------

const chaos = defineScenario({
  name: '{{NAME}}/chaos',
  description: 'clients append and read while the server crashes and messages get lost',
  isChaos: true,
  params: z.object({
    ...workFields,
    ...phaseFields,
  }),
  // What --impl and known mistakes may replace.
  layers: { textServer, textClerk },
  checks: [textsAreLinearizable],
  atLeast: { operations: 70, 'under faults': 5 },
  plan: (stream, params) =>
    planChaos(stream, params, {
      profiles: ['lan', 'lab-unreliable'],
      clients: drawTextClients(stream, params),
      servers: ['server'],
    }),
  setup(t) {
    t.addNode('server', (env) => t.layers(env).textServer(env));
    for (const client of t.clients) {
      addTextClient(t, client, (env) => t.layers(env).textClerk(env));
    }
  },
  run: (t) => finishAfterHealing(t),
});

export default definePack({
  name: '{{NAME}}',
  scenarios: [chaos],
  // Known mistakes: each replaces a layer, and says in which scenario it shows.
  bugs: [
    // {
    //   id: 'OWN1',
    //   title: 'The server carries out a request that comes again',
    //   guarantee: 'each append happens once',
    //   lesson: 'A client without an answer cannot know whether its request has arrived.',
    //   scenarios: ['{{NAME}}/chaos'],
    //   layers: { textServer: forgetfulServer },
    // },
  ],
});
