import { anythingAtOnce } from '@qflow/plugin';
import { expect, onTestFinished, test } from 'vitest';
import { contractBugs } from './contract-bugs.ts';
import { plant } from './plant.ts';
import { Program } from './program.ts';

const { path } = await plant(contractBugs, 'contracts');
const mostSeeds = 300;

test.each(contractBugs)(
  'a generated scenario finds $name, and passes without it',
  async ({ name, shows }) => {
    // Two processes, since the sandbox keeps engines and modules from run to run.
    const [broken, sound] = [new Program(path), new Program(path)];
    onTestFinished(() => {
      broken.end();
      sound.end();
    });
    const experiment = anythingAtOnce.name;
    for (let seed = 1; seed <= mostSeeds; seed++) {
      const { verdict, reason } = await broken.try({ experiment, seed, bugs: [name] });
      if (verdict !== 'fail' || !reason.includes(shows)) continue;
      console.log(`${name}, seed ${seed}: ${reason}`);
      expect(await sound.try({ experiment, seed, bugs: [] })).toMatchObject({ verdict: 'pass' });
      return;
    }
    expect.unreachable(`none of ${mostSeeds} scenarios found it`);
  },
  1_800_000,
);
