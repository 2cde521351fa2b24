import type { Pack } from '../../framework/pack/pack.ts';
import { html } from '../../framework/report/page/document.ts';
import { byTopic } from '../../framework/report/page/playground-config.ts';
import { embedded, widePage } from './page.ts';
import { runPicture, type RunSketch } from './run-picture.ts';

/** The question that the systems of each topic answer. */
const QUESTIONS: Readonly<Record<string, string>> = {
  'The labs': 'The five labs of MIT 6.5840 lead from one server to a sharded, replicated store.',
  'Replication and consensus':
    'How can several machines act as one, and continue when some of them fail?',
  Transactions: 'How can a change that spans several machines happen completely or not at all?',
  'Weak consistency': 'What can a system still promise if it does not wait for distant replicas?',
  Storage: 'How do files and databases outlive the machines that hold them?',
  'Distributed computing': 'How does one computation use many machines, and survive losing some?',
  'Untrusted nodes': 'What can still be guaranteed if some of the participants lie?',
};

/**
 * Returns the page that lists all systems by topic.
 * @param sketches the picture of each system that has one
 */
export function systemsPage(sketches: ReadonlyMap<Pack, RunSketch | undefined>): string {
  const topics = byTopic([...sketches.keys()]).map(({ topic, systems }) => {
    const cards = systems.map((pack) => {
      const sketch = sketches.get(pack);
      return html`<a href="${pack.name}.html">
        ${sketch && runPicture(sketch)}<strong>${pack.title}</strong><span>${pack.summary}</span>
      </a>`;
    });
    const grid = embedded(html`<div class="cards">${cards}</div>`);
    return `## ${topic}\n${QUESTIONS[topic] ?? ''}\n${grid}`;
  });
  return widePage(`# The systems
Each one is real code that you can take apart, with a lesson that starts from the problem. The
pictures come from those lessons: a line is a node, a stroke is a message, and time runs from left
to right.

${topics.join('\n')}`);
}
