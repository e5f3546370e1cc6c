import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { causesOf, project, withPostgres } from './run.ts';

const role = (name: string): string[] => [process.execPath, join(import.meta.dirname, 'lazy.mjs'), name];

const notes = (ONCE: string, BUG: string, keys: object = {}) => {
  const hasIssuer = ONCE.startsWith('token');
  return project({
    target: {
      start: role('server'),
      services: { db: 'postgres', ...(hasIssuer && { issuer: role('issuer') }) },
      env: { ONCE, BUG, PORT: '{port}', DATABASE_URL: '{db}', ...(hasIssuer && { ISSUER_URL: '{issuer}' }) },
      login: 'POST /login',
      operations: { note: { write: 'POST /notes {"text": {value}}', read: 'GET /notes/{note.id}' } },
      promises: { within: '1s' },
      ...keys,
    },
  });
};

const withWorker = { before: role('migrate'), services: { db: 'postgres', worker: role('worker') } };

describe('once', withPostgres, () => {
  describe.each([
    ['table', 'races/note', {}, /failed-first-use/],
    ['row', 'races/note', {}, /no-serial-order: folders/],
    ['pin', 'races/note', {}, /no-serial-order: notes/],
    ['row-of-read', 'races/note', {}, /no-serial-order/],
    ['token', 'calls/note', {}, /no-recovery/],
    ['token-of-read', 'calls/note', {}, /no-recovery/],
    ['seed', 'races/start', {}, /racing-starts: server/],
    // Replicas that race for the tables may crash in the trial by chance. A doubled row lets it pass.
    ['replicas', 'races/start', { nodes: 2, before: role('migrate') }, /racing-starts: server-1/],
    ['worker', 'races/start', withWorker, /racing-starts: before,racing-starts: worker/],
  ])('%s in %s', (once, experiment, keys, cause) => {
    test('fails with the bug', async () => {
      const { said, details } = await notes(once, '1', keys).run(experiment);

      expect(causesOf(details).join(), said).toMatch(cause);
    });

    test('passes without it', async () => {
      const { said, status, details } = await notes(once, '0', keys).run(experiment, '--fail-on', 'warning');

      expect(status, said).toBe(0);
      expect(details[0]!.cases!.map(({ name }) => name).join()).toContain(
        experiment === 'races/start' ? 'with ' : '(first use)',
      );
    });
  });

  test('the calls of a start and of a login are no first use', async () => {
    const { said, status } = await notes('seed', '0').run('races', '--verbose');

    expect(status, said).toBe(0);
    expect(said).not.toMatch(/first use|races\/start/);
  });
});
