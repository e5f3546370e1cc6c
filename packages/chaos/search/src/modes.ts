import { type Admitted, type Invocation, ifAdmitted, type Mode, onStage } from '@qflow/runner';
import { describePlan, planSearch } from './search/plan.ts';
import { search } from './search/search.ts';
import { Session } from './search/session.ts';
import { seeds } from './seeds/seeds.ts';

/** A range of seeds or a search, in simulation. */
export const searchSimulation: Mode = (invocation) => ifAdmitted(invocation, seeds);

/** A range of seeds or a search, on a real system. */
export const searchSystem: Mode = async (invocation) => {
  const plan = await planOf(invocation);
  const start = (run: Admitted) => {
    const { request, directory, io } = run;
    return onStage(run, {
      subject: 'search',
      experiments: request.experiments,
      isQuiet: true,
      perform: ({ options, interruption }) =>
        search(plan, new Session(request, options, directory, io.workingDirectory), interruption, io),
    });
  };
  return ifAdmitted(invocation, start, plan.first);
};

/** Prints the plan of `searchSystem`, and starts nothing. */
export const dryRunSearch: Mode = async (invocation) => {
  invocation.io.out(await describePlan(await planOf(invocation)));
  return 0;
};

const planOf = ({ request, flags, root, io }: Invocation) => planSearch(request, flags, root, io.workingDirectory);
