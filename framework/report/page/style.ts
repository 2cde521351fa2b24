import { TOKENS } from './tokens.ts';

/**
 * The CSS of sweep reports, for light and dark themes. Verdicts are distinguished by words and
 * symbols as well as by colour.
 */
export const STYLE: string = `${TOKENS}
* { box-sizing: border-box; }
body {
  margin: 0 auto; padding: 2rem 1.25rem 4rem; max-width: 72rem; background: var(--page);
  color: var(--text); font: 15px/1.5 var(--sans);
}
h1 { font-size: 1.5rem; margin: 0 0 .25rem; }
h2 { font-size: 1.15rem; margin: 2.5rem 0 .5rem; }
h3 { font-size: 1rem; margin: 1.25rem 0 .4rem; }
p { margin: .4rem 0; }
a { color: var(--good); }
.dim { color: var(--dim); font-weight: 400; }
.good { color: var(--good); }
.bad { color: var(--bad); font-weight: 600; }
.odd { color: var(--odd); font-weight: 600; }
.scroll { overflow-x: auto; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { text-align: left; padding: .3rem 1.75rem .3rem 0; border-bottom: 1px solid var(--line); }
th { color: var(--dim); font-weight: 500; white-space: nowrap; }
td.n, th.n { text-align: right; white-space: nowrap; }
code, pre { font: 13px/1.45 var(--mono); }
pre {
  background: var(--code); padding: .6rem .8rem; border-radius: 6px; overflow-x: auto;
  margin: .4rem 0; white-space: pre-wrap; overflow-wrap: anywhere;
}
.card {
  background: var(--card); border: 1px solid var(--line); border-radius: 8px;
  padding: .25rem 1rem .75rem; margin: .75rem 0;
}
.card.bad-edge { border-left: 4px solid var(--bad); }
.charts {
  display: grid; gap: .75rem; grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr));
}
figure { margin: 0; }
figcaption { font-size: 13px; color: var(--dim); }
figcaption b { color: var(--text); font-weight: 600; }
.charts svg { display: block; width: 100%; height: 4rem; }
.charts svg rect { fill: var(--bar); }
.chart { display: block; width: 100%; max-width: 600px; height: auto; }
@media (width > 32rem) { .charts-by-width > .narrow { display: none; } }
@media (width <= 32rem) { .charts-by-width > .wide { display: none; } }
.comparison { margin-bottom: 2rem; }
.comparison :is(th, td) { font-size: 13px; padding-right: .8rem; white-space: nowrap; }
.comparison p.odd { font-weight: 400; }
.plots { display: grid; gap: 1rem; grid-template-columns: 1fr 1fr; margin-top: 1rem; }
@media (width <= 60rem) { .plots { grid-template-columns: 1fr; } }
.row-command { position: fixed; inset: auto 1rem 0; box-shadow: 0 0 1rem #0006; }
.row-command:not(:target) { display: none; }
.chart a { color: inherit; }
.row-command a { float: right; }
svg line { stroke: var(--line); }
.row-culprit { color: var(--bad); font-weight: 600; }
`;
