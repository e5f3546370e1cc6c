import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { adapterCompliance } from '../compliance.ts';
import { copyOf, type Project } from '../project.ts';
import { project, pythonOf } from './environments.ts';

const cards = (command: string, variables: Readonly<Record<string, string>> = {}) =>
  project('old-sqlalchemy-cards', 'set-ups', command, 'postgres', variables);

const replica = (variables: Readonly<Record<string, string>> = {}) =>
  project('django-replica', 'set-ups', 'django test --settings settings', 'postgres', variables);

function launchedBy(launcher: string, { command, ...others }: Project): Project {
  return { ...others, command: [join(dirname(command[0]!), launcher), ...command] };
}

adapterCompliance('SQLAlchemy 1.3, with a shared session in the transaction of the test', () => cards('pytest'));

adapterCompliance('the plugin of ddtrace, which closes a file after each fork', () =>
  cards('pytest -p ddtrace', { DD_INSTRUMENTATION_TELEMETRY_ENABLED: '0' }),
);

// Where CI is set, tox would list the packages with pip, which this environment lacks.
adapterCompliance('tox, which passes no variable', async () =>
  cards('tox --no-list-dependencies', {
    TESTED_PYTHON: await pythonOf('set-ups'),
    VIRTUALENV_NO_SEED: '1',
    VIRTUALENV_NO_PERIODIC_UPDATE: '1',
  }),
);

adapterCompliance('opentelemetry-instrument, which has a sitecustomize.py of its own', async () => {
  const silent = { OTEL_TRACES_EXPORTER: 'none', OTEL_METRICS_EXPORTER: 'none', OTEL_LOGS_EXPORTER: 'none' };
  return launchedBy('opentelemetry-instrument', await cards('pytest', { ...silent, EXPECTS_TRACING: '1' }));
});

adapterCompliance('Django with replicas that the tests assign, and a query that needs an extension', () => replica());

adapterCompliance('Django swapped from SQLite, with models that need extensions', () =>
  replica({ MODELS_NEED_EXTENSIONS: '1' }),
);

test('a script that replaces PYTHONPATH stops the run before its tests end', async () => {
  const { command, ...others } = await cards('pytest test_endless.py');
  const { cwd, run } = copyOf({ ...others, command: ['env', 'PYTHONPATH=.', ...command] });
  writeFileSync(join(cwd, 'test_endless.py'), 'import signal\n\n\ndef test_endless():\n    signal.pause()\n');

  const { status, said } = await run('races');

  expect(said).toContain('pytest has started without the adapter, since its script replaces PYTHONPATH');
  expect([status, said.includes('PYTHONPATH="$PYTHONPATH:."')], said).toEqual([3, true]);
}, 600_000);
