import { z } from 'zod';
import {
  fleet,
  healToLan,
  type NodeContext,
  type Pack,
  type Plan,
  settableMs,
} from '../../framework/authoring/index.ts';
import { clockProfileByName, type Env } from '../../sim/index.ts';
import { bugs } from './bugs.ts';
import type { AuditorConfig, Certificate, Sct } from './contract.ts';
import { proofLengths, proofs, shortProofs } from './figure.ts';
import { growth, GROWTH_CHECK } from './growth.ts';
import {
  type CtEvent,
  CtObserver,
  expectForgeriesExposed,
  noFalseAccusation,
} from './invariants.ts';
import { splitView } from './lesson.ts';
import { logCrashPoints } from './log.ts';
import { FORGED_KEY, LyingLog } from './lying-log.ts';
import { type CtLayers, ctLayers } from './reference.ts';
import { BROWSER_CHECK, rfcScenarios } from './rfc-scenarios.ts';
import { PROOFS_CHECK, scenarios } from './scenarios.ts';
import { revealLog } from './tree-view.ts';
import { views } from './view.ts';
import { type CtParams, makeCaller, visitWorkload } from './workload.ts';
import { defineCourseSystem } from '../parts/course-system.ts';

type Context = NodeContext<CtParams, CtLayers, CtObserver, CtEvent>;

/**
 * Returns how far the monotonic clocks of two nodes can move apart in a run, in ms. The offset of a
 * clock fault does not count, because it changes only the wall clock.
 */
function maxDriftMs({ clocks, faults }: Plan, { warmUpMs, chaosMs, convergeMs }: CtParams): number {
  const runMs = warmUpMs + chaosMs + 2 * convergeMs;
  const ofFaults = faults.map((fault) => {
    if (fault.kind !== 'clock') return 0;
    const { atMs, untilMs = atMs + runMs, driftPpm = 0, skipMs = 0 } = fault;
    return skipMs + (Math.abs(driftPpm) * (untilMs - atMs)) / 1e6;
  });
  const ofProfile = (2 * clockProfileByName(clocks).driftPpm * runMs) / 1e6;
  return Math.ceil(ofFaults.reduce((sum, ms) => sum + ms, ofProfile));
}

function auditorConfig(
  env: Env,
  { params, observer: { signatures }, report, t }: Context,
): AuditorConfig {
  const { browsers, mergeMs, gossipMs, skewMs } = params;
  return {
    log: 'log',
    peers: [...fleet('b', browsers), 'monitor'].filter((id) => id !== env.id),
    mergeMs,
    gossipMs,
    maxSkewMs: skewMs + maxDriftMs(t.plan, params),
    verifySct: (sct) => sct.by === 'log' && signatures.verify('sct', sct),
    verifyHead: (head) => head.by === 'log' && signatures.verify('head', head),
    accuse(reason) {
      report({ type: 'accused', reason });
      env.show({ accusation: reason });
    },
  };
}

/** The settings that a plan can give the log, in an entry with the ID `log`. */
const logSettings = z.strictObject({
  aheadMs: z.number().optional(),
  headAgeMs: z.number().min(0).optional(),
  pageSize: z.int().min(1).optional(),
});

function startLog(env: Env, { params: { mergeMs }, layers, observer, report, t }: Context): void {
  const entry = t.clients.find(({ id }) => id === env.id);
  const settings = entry && t.settingsOf(entry, logSettings);
  const config = { sign: observer.signatures.signer(env.id), mergeMs, ...settings };
  revealLog(t, env, new LyingLog(env, config, layers.rules, () => report({ type: 'lied' })));
}

function startBrowser(env: Env, context: Context): void {
  const { layers, report } = context;
  const browser = layers.makeCtBrowser(env, auditorConfig(env, context), layers.rules);
  env.serve({
    visit({ certificate, sct }: { certificate: Certificate; sct: Sct }) {
      const isAccepted = browser.accept(certificate, sct);
      const { key, serial } = certificate;
      if (isAccepted && key === FORGED_KEY) report({ type: 'accepted', serial });
      return isAccepted;
    },
  });
}

function startMonitor(env: Env, context: Context): void {
  const { layers, report } = context;
  const notifyOwner = ({ key, serial }: Certificate): void => {
    if (key !== FORGED_KEY) return;
    report({ type: 'discovered', serial });
    env.show({ found: serial });
  };
  layers.makeCtMonitor(env, { ...auditorConfig(env, context), notifyOwner }, layers.rules);
}

export const certificateTransparency: Pack = defineCourseSystem({
  name: 'certificate-transparency',
  prefix: 'ct',
  file: 'systems/certificate-transparency/system.ts',
  isBuiltIn: true,
  title: 'Certificate Transparency',
  topic: 'Untrusted nodes',
  summary:
    'A forged certificate cannot stay secret, because browsers accept only certificates in a ' +
    'public log that can prove that it only grows.',
  params: {
    browsers: z.int().min(2).max(10).default(3).describe('number of browsers'),
    mergeMs: settableMs(
      1,
      400,
      'maximum merge delay: the time within which the log must add a certificate to its tree',
    ),
    gossipMs: settableMs(
      10,
      100,
      'mean interval at which each browser and the monitor contact the log and a peer',
    ),
    skewMs: settableMs(0, 50, "largest difference between an auditor's clock and the log's"),
  },
  defaults: { clients: 2, operations: 10, thinkMs: 200 },
  layers: ctLayers,
  contract: { makeCtBrowser: ['accept'], makeCtMonitor: [] },
  parts: { 'rfc-6962': { followsRfc6962: [] } },
  loadFollowsFaults: true,
  workload: visitWorkload,
  observer: () => new CtObserver(),
  invariants: [noFalseAccusation],
  roles: {
    log: {
      nodes: () => ['log'],
      start: startLog,
      crashPoints: logCrashPoints,
      isSynchronous: true,
    },
    browser: { nodes: ({ browsers }) => fleet('b', browsers), start: startBrowser },
    monitor: { nodes: () => ['monitor'], start: startMonitor },
  },
  client: makeCaller,
  clientsRestart: true,
  cluster: {
    resize: (servers) => (servers === 1 ? {} : 'one log'),
  },
  experiment: { counters: ['forgeries accepted', 'forgeries exposed'] },
  timeouts: ({ mergeMs }) => ({ merge: mergeMs }),
  adversary: {
    coalitions: () => [['log']],
    types: ['getHead.reply', 'getConsistency.reply', 'getInclusion.reply', 'getEntries.reply'],
    reseal: ({ signatures }, liars) => signatures.resigner(liars),
    onLie: (observer) => void (observer.hasLied = true),
  },
  afterHealing: (t, { observer }) => expectForgeriesExposed(t, observer),
  count(t, { observer }) {
    t.count('forgeries accepted', observer.accepted.size);
    const exposed = [...observer.discovered].filter((serial) => observer.accepted.has(serial));
    t.count('forgeries exposed', exposed.length);
    t.count('detected lies', observer.accusers.size);
  },
  scenarios: [
    { name: 'ct/chaos', atLeast: { 'under faults': 2 }, run: healToLan },
    ...scenarios,
    growth,
    ...rfcScenarios,
    shortProofs,
  ],
  measurements: [proofs],
  bugs,
  hints: [
    {
      checks: [PROOFS_CHECK, GROWTH_CHECK],
      isEssential: true,
      guarantee: 'an auditor verifies the log with short proofs, without downloading it',
      source: 'RFC 6962, §2.1, §5.4',
      tests: [],
      questions: [
        'Does an auditor ask for an inclusion proof once the merge delay of an SCT has passed?',
        'Does it ask for a consistency proof before it replaces its tree head with a larger one?',
      ],
    },
    {
      checks: ['a forged certificate is exposed'],
      scenarios: ['ct/split'],
      isEssential: true,
      guarantee: 'a log cannot show different trees to different auditors without being noticed',
      source: 'RFC 6962, §5',
      tests: [],
      questions: [
        'Do the browsers and the monitor send each other their signed tree heads?',
        "Does an auditor verify a consistency proof between a peer's head and its own?",
      ],
    },
    {
      checks: [BROWSER_CHECK],
      guarantee:
        'a browser that holds one tree head and its SCTs notices if the log contradicts them',
      source: 'RFC 6962, §3.5, §5.4',
      tests: [],
      questions: [
        'Does the browser itself check proofs and the age of each head, and call accuse?',
        'Does it keep its tree head and its SCTs across a restart?',
      ],
    },
    {
      checks: ['a forged certificate is exposed'],
      guarantee:
        'the monitor finds every certificate that a browser accepts, or catches the log lying',
      source: 'RFC 6962, §5',
      tests: [],
      questions: [
        'Does the auditor verify that each new tree head, from the log or from a peer, is ' +
          'consistent with its previous head?',
        'Is each proof checked against a root that the log signed? After a restart, does a ' +
          'browser still know which certificates need an inclusion proof?',
        'When a browser finds evidence that the log lied, how does the evidence reach the monitor?',
        'If the log can justify that evidence to the monitor, who checks the later certificates?',
      ],
    },
    {
      checks: [noFalseAccusation.name],
      guarantee: 'an honest log is never accused, even if nodes crash or messages are lost',
      source: 'the handout',
      tests: [],
      questions: [
        'Does the auditor accuse the log when an RPC fails, or when a peer gossips an older tree ' +
          'head? Neither proves a lie.',
        'Does the auditor use the time in the tree head, rather than its own clock, to decide ' +
          'that a certificate is overdue?',
        'In the part rfc-6962, does it allow for maxSkewMs, continue after a short reply to ' +
          'getEntries, and ignore a head that the log did not sign?',
      ],
    },
  ],
  figures: [proofLengths],
  lessons: [splitView],
  views,
});
