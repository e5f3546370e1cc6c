import { expect, test } from 'vitest';
import { forecastOf } from './forecast.ts';
import { Harness } from './harness/harness.ts';
import { subjectsFor } from './harness/subjects.ts';
import { survey } from './sight/survey.ts';
import { charge, simulate } from './testing/simulate.ts';
import { type Program, SimulatedApplication } from './testing/simulated-application.ts';

const program: Program = {
  spend: async (request) => void (await request.db.select('cards', request.id).then(() => charge(request))),
};

// The forecast counts apart from the planners, so a new kind of case has to be added to both.
test.each(['races', 'calls'] as const)('the forecast has as many cases as %s runs', async (suite) => {
  const simulated = new SimulatedApplication(program);
  const { application, time, openStore } = simulated;
  const harness = new Harness(simulated.runWith({ nodeEvent: () => undefined }), application, { openStore });
  const subject = subjectsFor(application, application.operations.at(-1)!)[0]!;
  await harness.openStores();
  const forecast = await time.run(survey(harness, subject).then((plain) => forecastOf(harness, subject, plain)));

  expect(forecast[suite].cases).toBe((await simulate(suite, program)).cases.length);
});
