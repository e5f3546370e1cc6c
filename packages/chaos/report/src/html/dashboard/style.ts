export const dashboardStyle = `
.overview { display: flex; flex-wrap: wrap; gap: 10px 24px; align-items: center; justify-content: space-between; margin: 16px 0; }
.overview p { margin: 2px 0 0; }
h1 .sign { display: inline-block; width: 28px; margin-right: 4px; border-radius: 50%; background: var(--tone); color: var(--card); font-size: 16px; line-height: 28px; text-align: center; vertical-align: 3px; }
.counts { display: flex; list-style: none; margin: 0; padding: 0; color: var(--quiet); font-size: 12px; white-space: nowrap; }
.counts li { padding: 0 16px; border-left: 1px solid var(--rule); }
.counts li:first-child { border: 0; padding-left: 0; } .counts li:last-child { padding-right: 0; }
.counts b { display: block; color: var(--tone); font-size: 24px; line-height: 1.15; }

.findings { border-left: 4px solid var(--tone); padding-bottom: 8px; } .findings > details { border-top: 1px solid var(--rule); }
.findings > details > summary { display: grid; grid-template-columns: 190px minmax(0, 1fr); gap: 2px 12px; padding: 6px 0; }
.findings > details > summary:hover { background: var(--well); } .findings summary small { display: block; }
.findings > details > summary > :first-child::before { content: "▸ "; color: var(--quiet); } .findings > [open] > summary > :first-child::before { content: "▾ "; }
.place { margin-bottom: 8px; } .place summary pre { margin: 2px 0 0; white-space: pre-wrap; } .place code { overflow-wrap: anywhere; }
.findings.members { margin: 8px 0; padding: 0 0 0 12px; border-left: 2px solid var(--rule); } .coverage .path td:first-child { padding-left: 20px; }
.cells span { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; }

.tiles { display: flex; flex-wrap: wrap; gap: 12px; }
.tile { display: flex; flex: 1 1 135px; flex-direction: column; min-width: min-content; margin: 0; padding: 12px 14px; }
.card.tile h2 { margin: 0; color: var(--quiet); font-size: 13px; }
.tile b { font-size: clamp(16px, 1.75vw, 23px); line-height: 1.3; letter-spacing: -0.02em; white-space: nowrap; } .tile.fail b { color: var(--fail); }
.trend { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; min-height: 26px; margin-top: auto; }
.trend svg { margin: 0; } .trend circle { fill: var(--blue); } .better { color: var(--pass); } .worse { color: var(--fail); }

.pictures { display: flex; flex-wrap: wrap; gap: 12px; margin: 12px 0; } .pictures .card { margin: 0; }
.grid { flex: 5 1 420px; }
.suite { display: grid; grid-template-columns: 104px 1fr; gap: 2px 8px; margin-top: 6px; }
.suite h3 { margin: 0; font-size: 13px; } .suite h3 small { display: block; }
.cells { display: grid; grid-template-columns: repeat(auto-fill, minmax(100px, 1fr)); gap: 4px; }
.cells a { display: flex; gap: 4px; align-items: center; min-height: 40px; padding: 2px 5px; border-radius: 6px; background: var(--tint); color: var(--ink); font-size: 11px; line-height: 1.25; }
.cells a:hover { outline: 2px solid var(--tone); text-decoration: none; }
.cells a.fail { background: var(--fail); font-weight: 600; } .cells a.fail, .cells a.fail i { color: var(--card); }

.map { display: flex; flex: 1 1 auto; flex-direction: column; } .map div { margin: auto 0; overflow-x: auto; }
.map svg { max-width: 100%; height: auto; margin: 4px auto 10px; } .map.wide svg { min-width: 600px; }
.map rect, .map circle { fill: var(--tint); stroke: var(--tone); } .map a:hover { text-decoration: none; }
.map .call { fill: none; stroke: var(--tone); stroke-width: 1.5; } .map .fail .call, .map .fail rect { stroke-width: 2; }
.map .head, .map .sign { fill: var(--tone); text-anchor: middle; } .map .name { font-size: 13px; }
.map .untested { stroke-dasharray: 4 3; }

@media (max-width: 900px) {
  .dense .cells { grid-template-columns: repeat(11, 1fr); } .dense .cells a { justify-content: center; min-height: 28px; } .dense .cells span { display: none; }
}
@media screen and (max-width: 600px) {
  .counts { gap: 14px; } .counts li { padding: 0; border: 0; } .findings > details > summary { grid-template-columns: minmax(0, 1fr); }
  .tiles { gap: 8px; } .suite { display: block; } .suite h3 small { display: inline; }
}
`;
