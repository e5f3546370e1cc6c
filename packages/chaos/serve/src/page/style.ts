/** Adds to the style of the report, and uses its colours. */
export const pageStyle = `
[hidden] { display: none !important; }
.masthead { position: sticky; top: 0; z-index: 1; row-gap: 6px; padding: 10px 0; background: var(--paper); }
#target { margin-left: 8px; } #controls { display: flex; gap: 8px; align-items: center; } #state { margin-right: auto; }
#problem { flex-basis: 100%; margin: 0; }
.running { --tone: var(--blue); } .injected { --tone: var(--harm); }
.running, .injected { --tint: color-mix(in srgb, var(--tone) 14%, var(--card)); }

button { flex: none; min-height: 34px; padding: 4px 14px; border: 1px solid var(--rule); border-radius: 7px; background: var(--card);
  color: var(--ink); font: inherit; font-weight: 600; white-space: nowrap; cursor: pointer; }
button:enabled:hover { border-color: var(--ink); } button:disabled { color: var(--quiet); opacity: 0.55; cursor: default; }
.primary:enabled { background: var(--blue); color: var(--card); } .danger:enabled { background: var(--fail); color: var(--card); }
.danger { min-width: 88px; }
.notice, .item, .actions { display: flex; gap: 12px; align-items: center; justify-content: space-between; }
.notice { margin: 12px 0; padding: 8px 14px; border-radius: 8px; background: var(--tint); } .notice b { color: var(--tone); }
.item { padding: 8px 0; border-top: 1px solid var(--rule); } .item small { display: block; }
.actions { margin-top: auto; padding-top: 10px; } .actions small { margin-right: auto; }
.caption { margin: 24px 0 -10px; color: var(--quiet); font-weight: 600; } .caption a { margin-left: 8px; font-weight: normal; }
.empty { padding: 28px 0 16px; }

#login { max-width: 400px; margin: 12vh auto; padding: 24px; } #login label { display: block; margin: 14px 0; }
#login input { width: 100%; padding: 8px; border: 1px solid var(--quiet); border-radius: 7px; font: inherit; }
.pair { display: grid; grid-template-columns: 1fr 1fr; gap: 12px; margin: 12px 0; } .pair > * { min-width: 0; margin: 0; }
#start { display: flex; flex-direction: column; } .choices { max-height: 300px; overflow-y: auto; }
.choices label { justify-content: start; cursor: pointer; } .choices input { flex: none; width: 16px; height: 16px; accent-color: var(--blue); }

.live { border-left: 4px solid var(--blue); } .live > h2 { margin: 0; font-size: 19px; } .live .pair { gap: 12px 28px; margin-bottom: 0; }
.live .counts { flex-wrap: wrap; } .live .counts b { color: var(--ink); font-size: 19px; } .live .counts .fail b { color: var(--fail); }
.live svg { width: 100%; height: 72px; margin-bottom: 2px; border-radius: 6px; background: var(--well); } .live .window { opacity: 0.3; shape-rendering: crispEdges; }
.live .notice { margin: 0 0 8px; } .lines { list-style: none; margin: 0; padding: 0; color: var(--quiet); font-size: 12px; }
.lines li { padding: 1px 0; } .lines time { margin-right: 8px; } .live .lines li:last-child { color: var(--ink); } #log { margin-top: 8px; }

#runs table { table-layout: fixed; } #runs td { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
#runs th:nth-child(1) { width: 122px; } #runs th:nth-child(2) { width: 150px; } #runs th:nth-child(4) { width: 30%; } #runs th:last-child { width: 92px; }
@media (max-width: 900px) { .pair { grid-template-columns: 1fr; } #runs tr > :nth-child(5) { display: none; } #runs th:nth-child(4) { width: auto; } }
@media (max-width: 700px) {
  .live .counts b { font-size: 16px; } #runs thead { display: none; }
  #runs tr { display: grid; grid-template-columns: 108px minmax(0, 1fr) auto; gap: 2px 8px; padding: 8px 0; border-top: 1px solid var(--rule); }
  #runs td { padding: 0; border: 0; } #runs td:nth-child(n + 3) { grid-column: 1 / -1; } #runs td:last-child { grid-area: 1 / 3; }
}
@media (max-width: 600px) { #controls { flex-basis: 100%; } button { min-height: 40px; } }
@media print { button, #start { display: none; } }
`;
