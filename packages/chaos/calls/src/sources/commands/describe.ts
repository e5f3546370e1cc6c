import type { Instruments } from '../../instruments/harness/instruments.ts';
import { kindsOfCommands } from '../../kinds/commands.ts';
import { outlineOf, type Suite } from '../../kinds/kind.ts';
import type { PairOutline } from '../../kinds/races/holds.ts';
import { describeForecast, type Forecast, forecastOf } from '../../plan/forecast.ts';
import { explain, untestedReasonOf } from '../../plan/model/untested.ts';
import type { Planner } from '../../plan/planner.ts';
import { effectOf, findWork, type Moment } from './search.ts';
import { isSkipped, pairWithItself, pairWithRequest } from './subjects.ts';

/** One line for each command, for `--try`. */
export async function describeCommands(
  instruments: Instruments,
  moments: readonly Moment[],
  planner: Planner,
  suites: readonly Suite[],
): Promise<readonly (Forecast & { readonly line: string })[]> {
  const without = (text: string) => ({ cases: 0, ms: 0, text });
  async function rowOf(command: string) {
    if (isSkipped(instruments, command)) return without('skipped');
    const { best, partners } = await findWork(instruments, command, moments);
    const first = best.entry.name;
    const pairs: PairOutline[] = [
      { ...pairWithItself(best), first, calls: [best.calls, best.calls] },
      ...partners.map((one): PairOutline => ({ ...pairWithRequest(one), first, calls: [one.calls, one.next.calls] })),
    ];
    const outline = { ...outlineOf(instruments.application, first, best.calls), pairs };
    const forecast = forecastOf(planner, suites, [outline], { requestsMs: best.tookMs }, kindsOfCommands);
    return { ...forecast, text: `${describeForecast(forecast)}; ${effectOf(best)}` };
  }
  const rows = [];
  for (const command of instruments.commands.names) {
    const row = await rowOf(command).catch((thrown) => {
      instruments.run.signal.throwIfAborted();
      const { why, fix } = explain(untestedReasonOf(thrown));
      return without(`untested: ${why}. ${fix}`);
    });
    rows.push({ ...row, line: `Command ${command}: ${row.text}` });
  }
  return rows;
}
