/** The page's only style; its digest stands in the content security policy. */
export const style = `
:root { color-scheme: light dark; --ink: #1c2430; --quiet: #566172; --paper: #fff; --card: #f4f6f9; --rule: #d8dee7;
  --pass: #17803d; --fail: #c0262d; --aborted: #9b2c8f; --inconclusive: #8a5407; --not-runnable: #566172; --blue: #2563eb; --harm: #dc5a2a; --unknown: #d99a06; }
@media (prefers-color-scheme: dark) { :root { --ink: #e6eaf0; --quiet: #a3aebd; --paper: #12161c; --card: #1b212a; --rule: #313a47;
  --pass: #4ade80; --fail: #f87171; --aborted: #e879d9; --inconclusive: #facc15; --not-runnable: #a3aebd; --blue: #60a5fa; --harm: #fb923c; --unknown: #facc15; } }
* { box-sizing: border-box; }
body { margin: 0 auto; max-width: 960px; padding: 16px 20px 64px; background: var(--paper); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
h1 { font-size: 28px; line-height: 1.2; margin: 0 0 10px; } h2 { font-size: 19px; margin: 36px 0 8px; } h3 { font-size: 15px; margin: 20px 0 6px; }
p { margin: 6px 0; } ul, ol { margin: 6px 0; padding-left: 20px; } a { color: inherit; } small { font-size: 13px; }
.quiet, small, dt { color: var(--quiet); font-weight: normal; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: 4px 16px; margin: 8px 0; } dd { margin: 0; min-width: 0; }
header { border-left: 8px solid var(--pass); padding: 2px 0 2px 16px; }
header h1 { color: var(--pass); }
header.fail { border-color: var(--fail); } header.fail h1, .severity.critical { color: var(--fail); }
header.aborted { border-color: var(--aborted); } header.aborted h1 { color: var(--aborted); }
header.inconclusive { border-color: var(--inconclusive); } header.inconclusive h1 { color: var(--inconclusive); }
header.not-runnable { border-color: var(--not-runnable); } header.not-runnable h1 { color: var(--not-runnable); }
header > p { margin: 0; }
.bounds { display: flex; flex-wrap: wrap; gap: 6px 10px; list-style: none; padding: 0; margin: 12px 0; }
.bounds li { background: var(--card); border: 1px solid var(--rule); border-radius: 6px; padding: 3px 10px; }
.bounds i, .verdict i, i.verdict { font-style: normal; font-weight: 700; } .kept i { color: var(--pass); } .missed, .missed i { color: var(--fail); }
.verdict { font-weight: 600; white-space: nowrap; }
.verdict.pass { color: var(--pass); } .verdict.fail { color: var(--fail); } .verdict.aborted { color: var(--aborted); }
.verdict.inconclusive { color: var(--inconclusive); } .verdict.not-runnable { color: var(--not-runnable); }
.filter { margin: 24px 0 8px; } .filter fieldset { border: 0; padding: 0; margin: 0; display: flex; flex-wrap: wrap; gap: 2px 14px; } .filter legend { float: left; width: 56px; color: var(--quiet); }
article { border-top: 1px solid var(--rule); padding: 10px 0; } article.fail, article.aborted { padding-bottom: 28px; }
article > details > summary h2 { display: inline; font-size: 16px; margin: 0; } summary { cursor: pointer; }
:focus-visible { outline: 3px solid var(--blue); outline-offset: 2px; }
article.fail > details > summary h2, article.aborted > details > summary h2 { font-size: 19px; }
details[open] > summary .gist { display: none; }
article details details { margin: 8px 0; }
.story { list-style: none; padding: 10px 14px; margin: 12px 0; background: var(--card); border-radius: 8px; } .story li { padding-left: 56px; text-indent: -56px; } .story b { display: inline-block; width: 56px; text-indent: 0; }
.checks, .faults { list-style: none; padding: 0; } .checks li, .faults li { margin: 4px 0; }
.breach { margin: 16px 0; } .breach h3 { margin-bottom: 2px; }
pre { background: var(--card); border: 1px solid var(--rule); border-radius: 6px; padding: 8px 10px; margin: 6px 0; font-size: 12.5px; white-space: pre-wrap; overflow-wrap: anywhere; }
code { font-size: 13px; }
.metrics { display: block; } .metrics dt { color: var(--ink); margin-top: 6px; } .metrics dd { color: var(--quiet); font-size: 13px; }
svg { display: block; margin: 10px 0; overflow: hidden; } svg text { font: 12px system-ui, sans-serif; fill: var(--ink); } svg .tick { fill: var(--quiet); }
.phase rect { fill: var(--card); } .phase.odd rect { fill: var(--rule); } .well { fill: var(--card); } .name { font-weight: 600; }
.window { fill: var(--harm); opacity: 0.13; } .state rect { fill: var(--harm); opacity: 0.45; } .unproved rect { fill: none; stroke: var(--harm); stroke-dasharray: 3 2; }
tspan.ok, tspan.p50, tspan.p99 { fill: var(--blue); } tspan.failed { fill: var(--fail); } tspan.unknown { fill: var(--inconclusive); } tspan { font-weight: 600; }
.plot { margin: 0; } .floor { stroke: var(--rule); vector-effect: non-scaling-stroke; }
.bar.ok { fill: var(--blue); } .bar.failed { fill: var(--fail); } .bar.unknown { fill: var(--unknown); }
.line { fill: none; stroke-width: 1.8; stroke: var(--blue); stroke-linecap: round; stroke-linejoin: round; vector-effect: non-scaling-stroke; } .line.p99 { stroke-dasharray: 5 4; }
.step rect { fill: var(--blue); } .step.fail rect { fill: var(--quiet); } .step.info rect { fill: var(--unknown); } .step.said rect { fill: var(--aborted); }
footer { border-top: 1px solid var(--rule); margin-top: 24px; }
@media (max-width: 560px) { body { padding: 12px 12px 48px; } header { padding-left: 10px; border-left-width: 6px; } h1 { font-size: 24px; } dl { display: block; } dt { font-size: 13px; } dd { margin-bottom: 6px; } }
@media print { body { max-width: none; padding: 0; } .filter { display: none; } article { break-inside: auto; } h2, h3, summary { break-after: avoid; } svg, .story { break-inside: avoid; } }
`;
