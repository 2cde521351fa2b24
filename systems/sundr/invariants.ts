/** The correctness checks for SUNDR, on the facts that `observer.ts` records. */
import {
  type Check,
  type Cluster,
  type EventInvariant,
  textsAreLinearizable,
} from '../../framework/authoring/index.ts';
import type { SundrObserver } from './observer.ts';
import type { SundrEvent } from './server.ts';
import { boxFor } from './time-stamp-box.ts';
import type { SundrParams } from './workload.ts';

type SundrInvariant = EventInvariant<SundrEvent, SundrObserver, SundrParams>;

/**
 * Checks fork consistency. If a completed operation's history contains two operations, the later
 * one must have seen the earlier one. Otherwise the server has hidden an operation, and then joined
 * the two histories unnoticed.
 */
const forkConsistency: SundrInvariant = {
  name: 'fork consistency',
  needs: [],
  isObserved: true,
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'fetched' && event.type !== 'modified') return undefined;
      const current = observer.attemptOf(node);
      if (current === undefined) return `${node} completed an operation without taking the lock`;
      if (observer.isAmbiguous) return undefined;
      const history = current.known | current.bit;
      if ((history & observer.hidden) === 0n) return undefined;
      for (const later of observer.attempts) {
        const hidden = (later.bit & history) === 0n ? 0n : later.earlier & history & ~later.seen;
        if (hidden === 0n) continue;
        const earlier = observer.attempts.find(({ bit }) => (bit & hidden) !== 0n)!;
        return {
          message:
            `the server hid operation ${earlier.grant.lock} of ${earlier.user} from operation ` +
            `${later.grant.lock} of ${later.user}, but ${node} accepted a history that contains ` +
            'both',
          kind: 'a fork was joined',
        };
      }
      return undefined;
    },
};

const fetchMatchesList: SundrInvariant = {
  name: 'a fetch returns the signed content',
  needs: [],
  isObserved: true,
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'fetched' || observer.isAmbiguous) return undefined;
      const latest = observer.latestOf(observer.attemptOf(node)!, event.owner);
      const signedContent = observer.contentOf(latest, event.name);
      if (signedContent === event.content) return undefined;
      const message =
        `${node} fetched "${event.content}" from the file of ${event.owner}, but the content ` +
        `that ${event.owner} signed is ${JSON.stringify(signedContent)}`;
      return { message, kind: 'a fetch returned unsigned content' };
    },
};

/**
 * Checks that the table that a user signs equals the user's previous one, except for the files that
 * the user is modifying. A modification that a crash has interrupted may take effect at any time.
 */
const onlyOwnChanges: SundrInvariant = {
  name: 'an operation changes only the file that it modifies',
  needs: [],
  isObserved: true,
  start(observer) {
    /** For each modification, the number of its calls that have not returned. */
    const unfinished = new Map<string, number>();
    const count = (node: string, name: string, content: string, change: number): void => {
      const key = JSON.stringify([node, name, content]);
      unfinished.set(key, (unfinished.get(key) ?? 0) + change);
    };
    const writes = new Map<string, { readonly name: string; readonly content: string }>();
    return (event, { node }) => {
      if (event.type === 'started' && event.write !== undefined) {
        writes.set(node, event.write);
        count(node, event.write.name, event.write.content, 1);
      }
      if (event.type !== 'fetched' && event.type !== 'modified') return undefined;
      const attempt = observer.attemptOf(node)!;
      const { signed } = attempt;
      if (signed === undefined || observer.isAmbiguous) return undefined;
      const before = observer.tableOf(observer.latestOf(attempt, node));
      const after = observer.tableOf(signed);
      const changed = [...before.keys(), ...after.keys()].find(
        (name) =>
          before.get(name) !== after.get(name) &&
          (unfinished.get(JSON.stringify([node, name, observer.contentOf(signed, name)])) ?? 0) ===
            0,
      );
      if (event.type === 'modified') {
        const { name, content } = writes.get(node)!;
        count(node, name, content, -1);
      }
      if (changed === undefined) return undefined;
      return {
        message: `${node} signed a table in which its file "${changed}" has changed or is missing`,
        kind: 'another file has changed',
      };
    };
  },
};

export const seesFreshStamp: SundrInvariant = {
  name: 'an operation completes only with a fresh time stamp',
  needs: [],
  isObserved: true,
  start(observer, t) {
    const startedMs = new Map<string, number>();
    return (event, { node }) => {
      if (event.type === 'started') startedMs.set(node, t.now());
      if (event.type !== 'fetched' && event.type !== 'modified') return undefined;
      const box = boxFor(node, t.params);
      if (box === undefined || observer.isAmbiguous) return undefined;
      const stamp = observer.contentOf(
        observer.latestOf(observer.attemptOf(node)!, box.user),
        box.file,
      );
      const ageMs = startedMs.get(node)! - Number(stamp);
      if (ageMs <= box.maxAgeMs) return undefined;
      return {
        message:
          `${node} completed an operation, although the time stamp in its list was already ` +
          `${Math.ceil(ageMs)} ms old when the operation started; the limit is ${box.maxAgeMs} ms`,
        kind: 'the time stamp is stale',
      };
    };
  },
};

const noFalseAlarm: SundrInvariant = {
  name: 'an honest server is never accused',
  needs: [],
  isObserved: true,
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'alarm' || observer.hasLied) return undefined;
      return `${node} accused the server, which has not lied: ${event.reason}`;
    },
};

export const invariants: readonly SundrInvariant[] = [
  forkConsistency,
  fetchMatchesList,
  onlyOwnChanges,
  seesFreshStamp,
  noFalseAlarm,
];

/** Checks linearizability in runs with an honest server. A lying server can always violate it. */
export const linearizableIfHonest: Check<Cluster<SundrObserver>> = {
  name: textsAreLinearizable.name,
  description: 'if the server does not lie, the fetches and modifications are linearizable',
  judge: (run, cluster) =>
    cluster.observer.hasLied ? undefined : textsAreLinearizable.judge(run, cluster),
};
