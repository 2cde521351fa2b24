/**
 * The scenarios of the optional part `rfc-6962`: the RFC's rules on times, signatures and partial
 * replies, and browsers that audit the log themselves.
 */
import { Traffic } from '../../framework/authoring/index.ts';
import { Falsifier } from '../../framework/authoring/system/falsify.ts';
import { waitForAuditors } from './invariants.ts';
import { type CtScenario, drawLoneWitness, scripted } from './scenarios.ts';
import { visitWorkload } from './workload.ts';

/** The name of the check that a browser needs neither its peers nor the log's entries. */
export const BROWSER_CHECK = 'a browser catches the log by itself';

const loneBrowser: CtScenario = {
  name: 'ct/lone-browser',
  description:
    'a browser without peers must catch a log that breaks a promise or rewrites its tree',
  defaults: { browsers: 2 },
  atLeast: { 'detected lies': 1 },
  plan: drawLoneWitness(['omit', 'forge-proof', 'replace', 'stall', 'truncate', 'freeze']),
  async run(t, { observer }) {
    const downloads = new Traffic(t, { from: 'b0', type: 'getEntries' });
    const hasAccused = (): boolean => observer.accusers.has('b0');
    await t.clientsDone();
    const waitedMs = await waitForAuditors(t, hasAccused);
    t.expect(BROWSER_CHECK, hasAccused(), () => `b0 has not accused the log after ${waitedMs} ms`);
    t.expect(BROWSER_CHECK, downloads.messages().length === 0, () => {
      return "b0 downloaded the log's entries instead of checking proofs";
    });
  },
};

const lenientLog: CtScenario = {
  name: 'ct/lenient-log',
  description:
    'an honest log has a skewed clock, returns old heads and sends few entries per reply, all ' +
    "within the RFC's limits",
  plan(stream, params) {
    const random = stream('log');
    const settings = {
      aheadMs: random.pick([-params.skewMs, params.skewMs]),
      headAgeMs: random.pick([0, params.mergeMs]),
      pageSize: random.between(1, 3),
    };
    // Websites do not pause, so that the monitor finds more new entries than fit in one reply.
    const websites = visitWorkload.drawClients(stream, { ...params, thinkMs: 0 });
    return { clients: [...websites, { id: 'log', settings, intents: [] }] };
  },
  run: (_, cluster) => cluster.healAndFinish(),
};

const impostor: CtScenario = {
  name: 'ct/impostor',
  description: "an attacker on the network alters an honest log's tree heads, but cannot sign them",
  atLeast: { 'altered heads': 1 },
  run(t, cluster) {
    const falsifier = new Falsifier();
    const random = t.world.streams.stream('impostor');
    t.world.network.rewriter = ({ type, value }) => {
      if (type !== 'getHead.reply') return value;
      falsifier.remember(type, value);
      if (random.chance(2, 3)) return value;
      t.count('altered heads');
      const lie = falsifier.falsify('alter', { type, value }, random, (changed) => changed);
      return lie?.value ?? value;
    };
    return cluster.healAndFinish();
  },
};

export const rfcScenarios: readonly CtScenario[] = [
  {
    ...scripted('postdate', 'the log dates the SCT of a forged certificate in the future', [
      'postdated',
    ]),
    atLeast: { operations: 4 },
  },
  scripted('freeze', 'the log omits a certificate, and stops the time in its heads', [
    'freeze',
    'forge',
  ]),
  scripted(
    'freeze-victim',
    "the log omits a certificate, and stops the time in one browser's heads",
    ['freeze-victim', 'forge'],
  ),
  loneBrowser,
  lenientLog,
  impostor,
].map((scenario) => ({ ...scenario, part: 'rfc-6962' }));
