import { detections } from './catalogue.ts';
import { measuredIn } from './detection.ts';
import { type MeasuredSeed, measure, summaryOf } from './measure.ts';

/** Prints how often each mutant is caught: `node packages/qflow/testkit/dist/detection/main.js [SEEDS] [EXPERIMENT or its beginning]`. */
const asked = process.argv[2] ?? '20';
const seeds = Number(asked);
if (!Number.isInteger(seeds) || seeds < 1) {
  process.stderr.write(`"${asked}" is no number of seeds; give a whole number from 1 on, such as 20.\n`);
  process.exit(2);
}

const [, , , beginning = ''] = process.argv;
const chosen = measuredIn('simulation', detections).filter(({ experiment }) => experiment.startsWith(beginning));
if (chosen.length === 0) {
  process.stderr.write(`No experiment with a planted bug begins with "${beginning}"; give one such as nodes/.\n`);
  process.exit(2);
}

console.log('| experiment | broken node | links | seeds | sound: passed | broken: caught (by check) | CPU |');
console.log('|---|---|---|---|---|---|---|');
for (const detection of chosen) {
  const before = process.cpuUsage();
  const measured = await measure(detection, seeds);
  const { user, system } = process.cpuUsage(before);
  const passed = measured.filter(({ sound }) => sound.verdict === 'pass').length;
  const cells = [
    `\`${detection.experiment}\``,
    `\`${detection.brokenNode}\``,
    describeLinks(detection.links),
    seeds,
    passed,
    summaryOf(measured),
    `${Math.round((user + system) / 1e6)} s`,
  ];
  console.log(`| ${cells.join(' | ')} |`);
  for (const one of measured) {
    tell(one);
  }
}

/** Seeds that need a look, on standard error: sound ones that did not pass, and broken ones that were not caught. */
function tell({ seed, sound, broken, caughtBy }: MeasuredSeed): void {
  if (sound.verdict !== 'pass') {
    console.error(`  seed ${seed}: sound, yet ${sound.verdict}: ${sound.reason}`);
  }
  if (caughtBy.length === 0) {
    console.error(`  seed ${seed}: not caught, ${broken?.verdict}: ${broken?.reason}`);
  }
}

function describeLinks(links: (typeof detections)[number]['links']): string {
  return links === undefined
    ? 'healthy'
    : Object.entries(links)
        .map(([name, value]) => `${name} ${value}`)
        .join(', ');
}
