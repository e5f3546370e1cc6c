import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyOf, type Project } from './project.ts';

const [SPEND, REDEEM] = ['POST /cards/{id}/spend', 'POST /cards/{id}/redeem'];

/** The promises of every adapter, on the application of README.md. @param projectOf may install its packages */
export function adapterCompliance(name: string, projectOf: () => Project | Promise<Project>): void {
  test(`${name}: the bug fails at its line, its twin has no finding, the tests pass, and one test shows it again`, {
    timeout: 600_000,
  }, async () => {
    const { cwd, run } = copyOf(await projectOf());

    const { failedInWorkers, status, said, endpoints, failures, tests } = await run();

    expect(endpoints, said).toEqual({ [SPEND]: 'failed', [REDEEM]: expect.stringMatching(/passed|failed/) });
    expect({ status, tests }, said).toEqual({ status: 1, tests: { passed: 2, failed: [], runs: 1 } });
    expect(failedInWorkers, said).toEqual([]);
    // The twin may only fail as the partner of the bug.
    for (const one of failures) expect(one.endpoints, said).toContain(SPEND);
    const alone = failures.filter((one) => one.tests?.length === 1);
    expect(alone, said).toMatchObject([{ tests: [expect.stringContaining('spend')] }]);
    const { id, places = [], cases, tests: [own = ''] = [] } = alone[0]!;
    const lines = places.map(({ file, line }) => readFileSync(join(cwd, file!), 'utf8').split('\n')[line! - 1]);
    expect.soft(lines.join('\n'), said).toContain('the unguarded write');

    const again = await run('--case', cases[0]!, '--test', own);

    expect(again, again.said).toMatchObject({ status: 1, failures: [{ id }], tests: { passed: 1, runs: 1 } });
  });
}
