import { casesStyle } from './cases.ts';
import { chainStyle } from './chain.ts';
import { dashboardStyle } from './dashboard/style.ts';

/** The class of a verdict sets `--tone` and `--tint` for everything inside it. Paper always gets the light colours. */
const base = `
:root { --ink: #18212f; --quiet: #5a6577; --paper: #f4f6f9; --card: #fff; --well: #f1f4f8; --rule: #dfe4ec; --blue: #2f5fe0;
  --pass: #13743c; --fail: #c2242f; --aborted: #8f2fa3; --inconclusive: #8f5a00; --harm: #e8833a; --unknown: #d99a06; }
@media screen and (prefers-color-scheme: dark) {
  :root { color-scheme: dark; --ink: #e6eaf0; --quiet: #9ca8b9; --paper: #0e1218; --card: #171d26; --well: #202834; --rule: #2c3543; --blue: #7aa5ff;
    --pass: #52cf8a; --fail: #ff7f84; --aborted: #dc93ee; --inconclusive: #ecc04f; --harm: #fb9d4f; --unknown: #ecc04f; }
}
.pass { --tone: var(--pass); } .fail { --tone: var(--fail); } .aborted { --tone: var(--aborted); }
.inconclusive { --tone: var(--inconclusive); } .not-runnable, .untested { --tone: var(--quiet); }
.pass, .fail, .aborted, .inconclusive, .not-runnable, .untested { --tint: color-mix(in srgb, var(--tone) 12%, var(--card)); }

* { box-sizing: border-box; }
body { margin: 0 auto; max-width: 1280px; padding: 0 24px 48px; background: var(--paper); color: var(--ink); overflow-wrap: anywhere;
  font: 14px/1.5 -apple-system, "Segoe UI", Inter, Roboto, "Helvetica Neue", Arial, sans-serif; }
h1 { font-size: 26px; line-height: 1.25; letter-spacing: -0.02em; margin: 0; } h2 { font-size: 15px; } h3 { font-size: 14px; margin: 20px 0 6px; }
p { margin: 6px 0; } ul, ol { margin: 6px 0; padding-left: 20px; } small, code { font-size: 12px; } i { font-style: normal; }
a { color: var(--blue); text-decoration: none; } a:hover { text-decoration: underline; }
:focus-visible { outline: 2px solid var(--blue); outline-offset: 2px; } summary { cursor: pointer; }
.quiet, small, dt { color: var(--quiet); font-weight: normal; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: 4px 16px; margin: 8px 0; } dd { margin: 0; min-width: 0; }
pre { background: var(--well); border-radius: 6px; padding: 8px 10px; margin: 6px 0; font-size: 12px; white-space: pre-wrap; }
table { width: 100%; border-collapse: collapse; font-size: 13px; overflow-wrap: break-word; } .scrolls { overflow-x: auto; }
th, td { padding: 6px 14px 6px 0; border-bottom: 1px solid var(--rule); text-align: left; vertical-align: baseline; }
th, .titles { color: var(--quiet); font-size: 12px; font-weight: 600; white-space: nowrap; }

.masthead { display: flex; flex-wrap: wrap; gap: 0 20px; align-items: center; padding: 12px 0; border-bottom: 1px solid var(--rule); }
.masthead b { margin-right: auto; } .masthead a { color: var(--quiet); font-size: 13px; }
.card { min-width: 0; margin: 12px 0; padding: 14px 18px; background: var(--card); border: 1px solid var(--rule); border-radius: 10px; }
.card > h2 { display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between; margin: 0 0 8px; }
.card > h2 a { font-size: 12px; font-weight: normal; }
.verdict { display: inline-block; padding: 1px 8px; border-radius: 10px; background: var(--tint); font-size: 12px; white-space: nowrap; }
.verdict, .sign { color: var(--tone); font-weight: 600; }
`;

const experiments = `
.filter, .filter fieldset { display: flex; flex-wrap: wrap; gap: 4px; border: 0; padding: 0; margin: 0; font-size: 12px; }
.filter { gap: 6px 24px; margin-bottom: 8px; } .filter legend { float: left; padding: 3px 4px 0 0; color: var(--quiet); }
.filter label { position: relative; padding: 2px 10px; border: 1px solid var(--rule); border-radius: 12px; }
.filter input { position: absolute; inset: 0; width: 100%; height: 100%; margin: 0; appearance: none; border-radius: 12px; cursor: pointer; }
.filter label:has(:checked) { background: var(--ink); color: var(--card); }
.row { display: grid; grid-template-columns: 112px minmax(0, 1fr) 190px var(--figures,) minmax(0, 1fr); gap: 2px 14px; align-items: center; padding: 6px 4px; }
.figures-1 { --figures: 66px; } .figures-2 { --figures: 66px 66px; } .figures-3 { --figures: 66px 66px 66px; }
@media (min-width: 681px) { .untimed .row { grid-template-columns: 112px minmax(0, 1fr) minmax(0, 3fr); } }
.row::-webkit-details-marker { display: none; } summary.row:hover, :target > details > .row { background: var(--well); }
.row h2 { margin: 0; font-size: 13px; } .row .verdict { justify-self: start; }
.row h2::before { content: "▸ "; color: var(--quiet); } [open] > .row h2::before { content: "▾ "; }
.number { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums; } summary .number, .gist { font-size: 13px; }
.gist { color: var(--quiet); overflow: hidden; text-overflow: ellipsis; white-space: nowrap; } .runs { display: block; white-space: normal; }
.row .strip { width: 100%; height: 24px; margin: 0; } .strip .fault { fill: var(--harm); }
.strip .bar.ok { fill: color-mix(in srgb, var(--blue) 35%, var(--card)); }
.legend span::before { content: "■ "; color: var(--blue); } .legend :first-child::before { color: var(--harm); } .legend :last-child::before { color: var(--fail); }
article { border-top: 1px solid var(--rule); }
.detail { margin: 4px 0 20px 4px; padding-left: 16px; border-left: 2px solid var(--tone); } .detail details { margin: 8px 0; }
.bounds { display: flex; flex-wrap: wrap; gap: 6px; list-style: none; padding: 0; margin: 12px 0; }
.bounds li { background: var(--well); border-radius: 6px; padding: 3px 10px; } .kept i { color: var(--pass); } .missed { color: var(--fail); }
.story { list-style: none; padding: 10px 14px; margin: 12px 0; background: var(--well); border-radius: 8px; }
.story li { padding-left: 56px; text-indent: -56px; } .story b { display: inline-block; width: 52px; text-indent: 0; }
.checks, .faults { list-style: none; padding: 0; } .checks li, .faults li { margin: 4px 0; }
.breach { margin: 16px 0; } .breach h3 { margin-bottom: 2px; }
.metrics { display: block; } .metrics dt { color: var(--ink); margin-top: 6px; } .metrics dd { color: var(--quiet); font-size: 13px; }
`;

const charts = `
svg { display: block; margin: 10px 0; overflow: hidden; } svg text { font-size: 12px; fill: var(--ink); } svg .tick { fill: var(--quiet); }
.phase rect { fill: var(--well); } .phase.odd rect { fill: var(--rule); } .well { fill: var(--well); } .name { font-weight: 600; }
.window { fill: var(--harm); opacity: 0.13; } .state rect { fill: var(--harm); opacity: 0.45; } .unproved rect { fill: none; stroke: var(--harm); stroke-dasharray: 3 2; }
.outage { --mark: var(--fail); } .recovery { --mark: var(--aborted); } .interval rect { fill: var(--mark); fill-opacity: 0.7; }
.interval.open rect { fill-opacity: 0.25; stroke: var(--mark); stroke-dasharray: 3 2; }
.keys { display: flex; flex-wrap: wrap; gap: 0 16px; color: var(--quiet); font-size: 12px; } .keys :not(.open)::before { content: "■ "; color: var(--mark); }
tspan.ok, tspan.p50, tspan.p99 { fill: var(--blue); } tspan.failed { fill: var(--fail); } tspan.unknown { fill: var(--inconclusive); } tspan { font-weight: 600; }
.plot { margin: 0; } .floor { stroke: var(--rule); vector-effect: non-scaling-stroke; }
.bar.ok { fill: var(--blue); } .bar.failed { fill: var(--fail); } .bar.unknown { fill: var(--unknown); }
.line { fill: none; stroke-width: 1.8; stroke: var(--blue); stroke-linecap: round; stroke-linejoin: round; vector-effect: non-scaling-stroke; } .line.p99 { stroke-dasharray: 5 4; }
.step rect { fill: var(--blue); } .step.fail rect { fill: var(--quiet); } .step.info rect { fill: var(--unknown); } .step.said rect { fill: var(--aborted); }
`;

const media = `
.signature { display: none; } #audit td:nth-child(2):last-child { width: 35%; }
@media (min-width: 1000px) { #audit dl { grid-template-columns: repeat(2, max-content 1fr); } }
@media (max-width: 1000px) {
  .row { grid-template-columns: 112px minmax(0, 1fr) 140px var(--figures,); column-gap: 8px; } .legend { font-size: 11px; }
  .gist { grid-column: 2 / -1; } .titles > :last-child, .pass .gist:not(:has(.runs b)) { display: none; }
}
@media screen and (max-width: 680px) {
  body { padding: 0 12px 32px; } h1 { font-size: 21px; } .card { padding: 12px; } .masthead { gap: 0 12px; }
  dl { display: block; } dt { font-size: 12px; } dd { margin-bottom: 6px; } .detail { padding-left: 8px; }
  .row { grid-template-columns: minmax(0, 1fr) repeat(3, 60px); } .row h2 { grid-column: 2 / -1; } .gist { grid-column: 1 / -1; }
  .titles > :nth-child(-n + 2) { display: none; } .legend { white-space: normal; } .legend span { white-space: nowrap; }
}
@page { margin: 14mm; }
@media print {
  body { max-width: none; padding: 0; background: none; font-size: 12px; print-color-adjust: exact; } table, td .verdict { font-size: 10.5px; } th, td { padding: 3px 10px 3px 0; }
  .filter, .masthead a, #audit h2 a { display: none; } .tile { flex-basis: 100px; } .scrolls { overflow: visible; }
  main > .card, footer.card { padding: 0; border: 0; }
  h2, h3, [open] > summary { break-after: avoid; } svg, tr, .story, .suite, .row, .signature { break-inside: avoid; }
  #audit:not(:target) { break-before: page; } #audit h2 { font-size: 20px; }
  body:has(#audit:target) :is(header, main > :not(#audit), footer) { display: none; }
  .signature { display: flex; gap: 24px; padding-top: 48px; } .signature span { flex: 1; border-top: 1px solid var(--ink); }
}
`;

/** The page's only style; its digest stands in the content security policy. */
export const style = [base, experiments, charts, chainStyle, casesStyle, dashboardStyle, media].join('');
