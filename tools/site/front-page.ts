import { html } from '../../framework/report/page/document.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';
import { CHECK, embedded, FIRST_SYSTEM, frame, widePage, type SiteOptions } from './page.ts';

/** The virtual time at which the cluster appears, in ms. It has a leader by then. */
const LEADER_MS = 600;

const TASKS = [
  ['docs/go.html', 'Test your labs in Go', "Run the course's own tests, and repeat any failure."],
  ['docs/guide.html', 'Do the labs in TypeScript', 'Start from skeletons, on your own machine.'],
  ['docs/teaching.html', 'Teach a class', 'Set the labs, grade them, and show lessons.'],
  ['systems/index.html', 'Explore the reading list', 'Take apart protocols from Paxos to Spanner.'],
  [
    'docs/testing.html',
    'Test your own protocol',
    'One line of a test searches for harmful faults.',
  ],
  [CHECK, 'Check a history', 'Decide linearizability or a weaker level, in your browser.'],
] as const;

/**
 * Returns the home page: a running cluster, the main uses, and the way to get Faultlab.
 * @param samples the README's sections with the three uses and the measurements
 */
export function frontPage(samples: string, options: SiteOptions): string {
  const { tarball, repository, hasCourse } = options;
  const labs = html`<a class="primary" href="course/index.html">Do the labs in your browser</a>`;
  const actions = html`<p class="actions">
    ${hasCourse ? labs : undefined}
    <a href="#get-faultlab">Get Faultlab</a>
    <a href="docs/tutorial.html">Read the tutorial</a>
  </p>`;
  const cards = TASKS.map(
    ([href, title, text]) =>
      html`<a href="${href}"><strong>${title}</strong><span>${text}</span></a>`,
  );
  const source =
    repository === undefined ? '' : `The source is in [the repository](${repository}).`;
  return widePage(`# The labs of MIT 6.5840, simulated
Faultlab finds bugs in distributed systems by running them in a simulator, which crashes servers and
drops or delays messages. Every random choice comes from one seed, so you can repeat any failure. It
comes with the labs of MIT's course 6.5840, from MapReduce to Raft and a sharded key/value service.
${embedded(actions)}
These servers are running Raft in your browser. Click the leader to crash it.
${frame(`${PLAY}#system=${FIRST_SYSTEM}&t=${LEADER_MS}&play`, 'A running Raft cluster')}
${samples}
## Choose a task
<span id="systems"></span>
${embedded(html`<div class="cards">${cards}</div>`)}
## Test your own service
[An unmodified Node.js program](docs/node.md) runs on simulated sockets and disks, and
[a failure leads to its code](runs/orders.html). Faultlab has found
[five bugs in npm packages](docs/libraries.md#nodejs-packages), such as aedes and Socket.IO. It
finds [published bugs](docs/gallery.md) in models of Raft, Paxos and Kafka.

## Get Faultlab
Download <a href="${tarball}" download>${tarball}</a>, and [install it](docs/installation.md) with
Node.js 26.1 or newer. Faultlab is not on npm. ${source}
\`\`\`sh
npm install -g ./${tarball}
npx faultlab demo
\`\`\`
The package contains solutions to the labs of MIT's course 6.5840. If you are taking a course that
uses them, ask your instructor first.
`);
}
