/** The steps in which one node makes several calls at the same time. */
import { fleet } from '../../framework/definitions/define/fleet.ts';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import type { Random } from '../../sim/index.ts';
import { askAll, crawlSite, winsVote } from './solutions.ts';
import { inputsOf, naming, Overlap, type Step } from './step.ts';
import { valueText } from '../../framework/common/value-text.ts';

const IN_ORDER = 'askAll returns the replies in the order of the peers';
const ASKS_AT_ONCE = 'askAll returns within 200 ms';

function likelyBugIn(names: unknown, ids: readonly string[]): string {
  if (!Array.isArray(names)) return naming(names === undefined, 'It needs a return statement');
  const hasAll = names.length === ids.length && ids.every((id) => names.includes(id));
  return (
    naming(hasAll, 'All replies are there, but each belongs at the position of its peer') +
    naming(names.length === 0, 'It returned without waiting for the replies') +
    naming(
      names.includes(undefined),
      `Check that the method is 'name', and that a callback with braces returns its call`,
    ) +
    naming(
      names.some((name) => name instanceof Promise),
      'A call is a promise until you await it',
    )
  );
}

export const asking: Step = {
  title: 'Tasks',
  rules: [IN_ORDER, ASKS_AT_ONCE],
  question: 'When does each call start, and in which order do the replies arrive?',
  scenario: defineScenario({
    name: 'tasks/ask-all',
    description: 'five servers each take 50 to 100 ms to say their name',
    layers: { askAll },
    setup(t) {
      const random = inputsOf(t);
      const ids = fleet('s', 5);
      const calls = new Overlap();
      for (const id of ids) {
        const delayMs = random.between(50, 100);
        t.addNode(id, (env) =>
          env.serve({
            name() {
              calls.start();
              return env.sleep(delayMs).then(() => (calls.end(), id));
            },
          }),
        );
      }
      t.addClient('c0', async (env) => {
        const names = await t.layers(env).askAll(ids.map((id) => env.peer(id)));
        t.expect(IN_ORDER, JSON.stringify(names) === JSON.stringify(ids), () => ({
          kind: 'wrong replies',
          subject: { request: 'name' },
          message:
            `askAll returned ${valueText(names)} instead of ${valueText(ids)}` +
            likelyBugIn(names, ids),
        }));
      });
      return calls;
    },
    run: (t, calls) =>
      t.expectDone(ASKS_AT_ONCE, 200, t.clientsDone(), () => ({
        subject: { node: 'c0', request: 'name' },
        kind: 'askAll took more than 200 ms',
        message:
          'askAll took more than 200 ms' +
          naming(
            calls.max === 1,
            'Only one call was in progress at a time: start all calls before you await any of them',
          ),
      })),
  }),
};

const FETCHED_ONCE = 'the crawler fetches no page twice';
const ALL_FETCHED = 'the crawler returns after it has fetched every page';
const CRAWLS_AT_ONCE = 'the crawler returns within 300 ms';

/** Returns the links of each page. Every page is at most two links away from `/`. */
function drawSite(random: Random): ReadonlyMap<string, readonly string[]> {
  const sections = ['/a', '/b', '/c', '/d'];
  const site = new Map([['/', sections]]);
  for (const section of sections) {
    const pages = [`${section}/1`, `${section}/2`];
    site.set(section, pages);
    for (const page of pages) site.set(page, []);
  }
  const urls = [...site.keys()];
  return new Map([...site].map(([url, links]) => [url, [...links, random.pick(urls)]]));
}

export const crawler: Step = {
  title: 'A concurrent crawler',
  rules: [FETCHED_ONCE, ALL_FETCHED, CRAWLS_AT_ONCE],
  question: 'What happens if a second link to a page is found while that page is being fetched?',
  scenario: defineScenario({
    name: 'tasks/crawler',
    description: 'a site has 13 pages that link to each other, and each takes 30 to 60 ms to fetch',
    layers: { crawlSite },
    setup(t) {
      const random = inputsOf(t);
      const site = drawSite(random);
      const fetches = new Overlap();
      t.addNode('site', (env) =>
        env.serve({
          get: (url: string) => env.sleep(random.between(30, 60)).then(() => site.get(url) ?? []),
        }),
      );
      t.addClient('crawler', async (env) => {
        const [started, fetched] = [new Set<string>(), new Set<string>()];
        await t.layers(env).crawlSite('/', async (url) => {
          t.expect(FETCHED_ONCE, !started.has(url), () => ({
            kind: 'fetched twice',
            subject: { url },
            message:
              `${url} was fetched a second time` +
              (fetched.has(url)
                ? ', after its first fetch had ended. Remember which pages you have seen'
                : ', while its first fetch was in progress. Mark a page as ' +
                  'seen before you await its fetch'),
          }));
          started.add(url);
          fetches.start();
          const links = (await env.call('site', 'get', url)) as string[];
          fetches.end();
          fetched.add(url);
          return links;
        });
        const left = [...site.keys()].filter((url) => !fetched.has(url));
        t.expect(ALL_FETCHED, left.length === 0, () => ({
          kind: 'pages left',
          subject: { url: left },
          message:
            `crawlSite returned before it had fetched ${left.join(', ')}` +
            naming(
              fetches.current > 0,
              'A fetch was still in progress, so something is not awaited. ' +
                'Note that forEach does not wait',
            ),
        }));
      });
      return fetches;
    },
    run: (t, fetches) =>
      t.expectDone(CRAWLS_AT_ONCE, 300, t.clientsDone(), () => ({
        kind: 'crawlSite took more than 300 ms',
        subject: { node: 'crawler' },
        message:
          'crawlSite took more than 300 ms' +
          naming(
            fetches.max === 1,
            'Only one fetch was in progress at a time: start the visits ' +
              'of all links before you await any',
          ),
      })),
  }),
};

const RIGHT_OUTCOME = 'winsVote returns true exactly if a majority votes yes';
const DECIDES_EARLY = 'winsVote returns as soon as the outcome is certain';

/** The time that a solution may take after the deciding reply was sent, in ms. */
const SLACK_MS = 200;

export const votes: Step = {
  title: 'Counting votes',
  rules: [RIGHT_OUTCOME, DECIDES_EARLY],
  question: 'After which reply is a win certain, and after which reply is a loss certain?',
  scenario: defineScenario({
    name: 'tasks/votes',
    description: 'three to six voters say yes or no, some of them are slow, and one may be down',
    layers: { winsVote },
    setup(t) {
      const random = inputsOf(t);
      const voters = fleet('v', random.between(3, 6)).map((id) => ({
        id,
        vote: random.chance(1, 2),
        delayMs: random.chance(1, 4) ? 5000 : random.between(10, 100),
      }));
      const down = random.chance(1, 2) ? voters.find(({ vote }) => !vote) : undefined;
      let replies = 0;
      for (const { id, vote, delayMs } of voters)
        t.addNode(id, (env) =>
          env.serve({ vote: () => env.sleep(delayMs).then(() => (replies++, vote)) }),
        );
      const yes = voters.filter(({ vote }) => vote).length;
      const majority = Math.floor(voters.length / 2) + 1;
      const isWon = yes >= majority;
      const deciding = isWon ? majority : voters.length - majority + 1;
      t.addClient('candidate', async (env) => {
        const peers = voters.map(({ id }) => env.peer(id));
        const result: unknown = await t.layers(env).winsVote(env, peers);
        t.expect(RIGHT_OUTCOME, result === isWon, () => ({
          kind: 'wrong outcome',
          message:
            `winsVote returned ${valueText(result)}, although ${yes} of ` +
            `${voters.length} voters say yes` +
            naming(replies === 0, 'It returned before any voter had replied: await each call') +
            naming(
              replies > 0 && result === true && 2 * yes === voters.length,
              `Half is not a majority, which needs ${majority} votes`,
            ),
        }));
      });
      // A call to a node that is down fails within 100 ms.
      const timesMs = voters
        .filter(({ vote }) => vote === isWon)
        .map((voter) => (voter === down ? 100 : voter.delayMs))
        .toSorted((a, b) => a - b);
      const share = `${deciding} of ${voters.length} voters`;
      const lossRules =
        naming(2 * deciding === voters.length, 'A tie is a loss') +
        naming(down !== undefined, 'A failed call returns undefined, which counts as no');
      return { down: down?.id, isWon, share, lossRules, decidedMs: timesMs[deciding - 1]! };
    },
    async run(t, { down, isWon, share, lossRules, decidedMs }) {
      if (down !== undefined) t.crash(down);
      await t.expectDone(DECIDES_EARLY, decidedMs + SLACK_MS, t.clientsDone(), () => ({
        kind: 'undecided',
        subject: { node: 'candidate' },
        message:
          `winsVote is still waiting, although ${share} ` +
          (isWon ? 'have said yes' : 'have said no or cannot be reached') +
          `. The ${isWon ? 'win' : 'loss'} is certain, so do not wait for the other voters` +
          (isWon ? '' : lossRules),
      }));
    },
  }),
};
