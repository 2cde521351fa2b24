import type { Figure } from '../harness/define/figure.ts';
import type { Pack } from '../harness/define/pack.ts';
import { isSwitch } from '../harness/live/execute-spec.ts';
import { html, type Markup } from '../report/page/document.ts';
import { layout, PLAY, playing } from './layout.ts';

/**
 * A system with its picture, lessons, known mistakes and experiments.
 * @param about the page beside its code
 * @param plots its figures, as far as they were measured
 */
export function systemPage(
  pack: Pack,
  about: Markup | undefined,
  plots: ReadonlyMap<Figure, Markup>,
): string {
  const { title, lessons = [], specimens, scenarios, figures = [] } = pack;
  const [lesson] = lessons;
  const runnable = scenarios.filter(({ once }) => once !== true);
  const first = runnable.find(({ isChaos }) => isChaos === true) ?? runnable[0];
  const address = lesson === undefined ? `experiment=${first?.name}` : `lesson=${lesson.name}`;
  const body = html`<h1>${title}</h1>
    ${first === undefined ? '' : playing(address, `${title}, running`, '../')}
    ${lessons.length > 0 ? html`<h2>Find out</h2>` : ''}
    <div class="cards">
      ${lessons.map(
        ({ name, title: what, source }) =>
          html`<a class="card" href="../${PLAY}#lesson=${name}">
            <b>${what}</b> <span class="dim">${source}</span>
          </a>`,
      )}
    </div>
    ${specimens.length > 0 ? mistakes(pack) : ''}
    ${figures.length > 0 ? figureList(pack, plots) : ''}
    <h2>Experiments</h2>
    <div class="scroll">
      <table>
        ${runnable.map(
          ({ name, description }) =>
            html`<tr>
              <td><a href="../${PLAY}#experiment=${name}">${name}</a></td>
              <td>${description}</td>
            </tr>`,
        )}
      </table>
    </div>
    ${
      about &&
      html`<h2>About the code</h2>
        ${about}`
    }`;
  return layout({ title: `${title}: Faultlab`, body, up: '../' });
}

/** What somebody has got wrong before. Those that need a compiler are only told of. */
function mistakes({ specimens }: Pack): Markup {
  return html`<h2>Known mistakes</h2>
    <p class="dim">Each opens at a run in which it shows.</p>
    <div class="scroll">
      <table>
        ${specimens.map(
          (specimen) =>
            html`<tr>
              <td>
                ${
                  isSwitch(specimen)
                    ? html`<a href="../${PLAY}#mistake=${specimen.id}">${specimen.id}</a>`
                    : specimen.id
                }
              </td>
              <td>${specimen.title}</td>
              <td class="dim">breaks: ${specimen.guarantee}</td>
            </tr>`,
        )}
      </table>
    </div>`;
}

/** Lines are what was measured, rings what the paper has. */
function figureList(
  { name: pack, figures = [] }: Pack,
  plots: ReadonlyMap<Figure, Markup>,
): Markup {
  return html`<h2>Measured again</h2>
    <p class="dim">Lines are measured here; rings are what the source says.</p>
    ${figures.map(
      (figure) =>
        html`<figure>
          ${plots.get(figure) ?? figure.title}
          <figcaption class="dim">
            Beside ${figure.source}. <code>npx faultlab figure ${pack}/${figure.name}</code>
          </figcaption>
        </figure>`,
    )}`;
}
