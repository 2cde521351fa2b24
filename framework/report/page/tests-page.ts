import { VERSION } from '../../common/version.ts';
import { caseCounts, caseStatus, type TestCase } from '../export/test-case.ts';
import { html, htmlDocument, type Markup } from './document.ts';

const CLASSES = { passed: 'good', failed: 'bad', skipped: 'odd' } as const;

/**
 * Renders the HTML report of `test`, `grade` or `suite`: a table of the tests, and their failures.
 * @param notes sentences to show first, such as the score
 */
export function testsPage(cases: readonly TestCase[], notes: readonly string[]): string {
  const body = html`<h1>${caseCounts(cases)}</h1>
    <p class="dim">Faultlab ${VERSION}</p>
    ${notes.map((note) => html`<p>${note}</p>`)}
    <div class="scroll">
      <table>
        <tr>
          <th>group</th>
          <th>test</th>
          <th>result</th>
        </tr>
        ${cases.map(tableRow)}
      </table>
    </div>
    ${cases.map(failureCard)}`;
  return htmlDocument(`Faultlab: ${caseCounts(cases)}`, body);
}

function tableRow(test: TestCase, index: number): Markup {
  const { suite, name, failure, skipped } = test;
  const status = caseStatus(test);
  return html`<tr>
    <td>${suite}</td>
    <td>${failure === undefined ? name : html`<a href="#t${index}">${name}</a>`}</td>
    <td><span class="${CLASSES[status]}">${status}</span> <span class="dim">${skipped}</span></td>
  </tr>`;
}

function failureCard({ suite, name, failure }: TestCase, index: number): Markup | undefined {
  if (failure === undefined) return undefined;
  return html`<div class="card bad-edge" id="t${index}">
    <h3>${name} <span class="dim">${suite}</span></h3>
    <pre>${failure.text}</pre>
  </div>`;
}
