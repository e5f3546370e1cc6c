import { type ProcessContext, variablesIn, wrappedCommand } from '@qflow/host';
import { expect, test } from 'vitest';
import { restartCommand } from './restart-command.ts';

const root: ProcessContext = {
  user: { uid: 0, gid: 0, groups: [] },
  variables: {},
  directory: '/',
  outputs: [],
  umask: 0o22,
  nice: 0,
  limits: [],
  namespaces: 'host',
  hadPrivileges: false,
};
const service = { ...root, user: { uid: 70, gid: 70, groups: [5] }, variables: { STORE_KEY: 'hunter2', MODE: 'old' } };
const start = { executable: process.execPath, arguments: [], environment: { MODE: 'new' }, directory: '/' };

test.each([
  ['A=1\0B=x=y\0C=\0', { A: '1', B: 'x=y', C: '' }],
  ['', {}],
  ['\0\0\0\0', null],
  ['r process      \0', null],
  ['127.0.0.1:6379\0\0TH=/bin\0', null],
])('the variables of %j are %j', (environ, variables) => {
  expect(variablesIn(environ)).toEqual(variables);
});

test('a service keeps its user and variables, and "env" overrides them', () => {
  const { command, user } = restartCommand(start, service, root);

  expect(user).toEqual(service.user);
  expect(command.environment).toEqual({ STORE_KEY: 'hunter2', MODE: 'new' });
});

test('the variables of another user reach no command line, and no program that runs as root', () => {
  const wrapped = wrappedCommand(restartCommand(start, service, root));

  expect(wrapped.arguments.join(' ')).not.toContain('hunter2');
  expect(Object.keys(wrapped.environment)).toEqual(['V0', 'V1']);
});

test.each([
  ['in a container', {}, { namespaces: 'other' }],
  ['started with more privileges', {}, { hadPrivileges: true }],
  ['cannot use sudo', { arguments: ['-c', 'cd /srv && sudo -u app serve'] }, {}],
  ['would lose STORE_KEY;', { executable: 'runuser' }, {}],
  ['systemctl starts cannot be followed', { executable: 'systemctl' }, {}],
  ['which is not found', { executable: './no-such-program' }, {}],
])('a restart is refused: %s', (reason, command, context) => {
  expect(() => restartCommand({ ...start, ...command }, { ...service, ...context }, root)).toThrow(reason);
});
