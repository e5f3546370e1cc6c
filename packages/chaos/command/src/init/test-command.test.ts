import { expect, test } from 'vitest';
import { initialized } from '../testing/initialized.ts';
import { usualTestCommand } from './test-command.ts';

const django = (libraries = '') => ({ 'manage.py': 'import django', 'requirements.txt': `django\n${libraries}` });
const flask = { 'requirements.txt': 'flask\npytest' };
const express = (scripts: object, more: object = {}) => ({
  'package.json': { scripts, dependencies: { express: '5' }, ...more },
});
const frontEnd = { 'package.json': { scripts: { start: 'vite', test: 'vitest' }, dependencies: { react: '19' } } };

test.each([
  ['pytest.ini', { 'pytest.ini': '' }, 'python3 -m pytest'],
  ['a conftest', { 'tests/conftest.py': '' }, 'python3 -m pytest'],
  ['pytest in pyproject.toml', { 'pyproject.toml': '[tool.pytest.ini_options]' }, 'python3 -m pytest'],
  ['pytest in setup.cfg', { 'setup.cfg': '[tool:pytest]' }, 'python3 -m pytest'],
  ['pytest in tox.ini', { 'tox.ini': '[testenv]\ncommands = pytest' }, 'python3 -m pytest'],
  ['a virtual environment', { ...flask, '.venv/bin/python': '', 'uv.lock': '' }, '.venv/bin/python -m pytest'],
  ['uv', { ...flask, 'uv.lock': '' }, 'uv run python -m pytest'],
  ['Poetry', { ...flask, 'poetry.lock': '' }, 'poetry run python -m pytest'],
  ['Django', django(), 'python3 manage.py test'],
  ['pytest-django', django('pytest-django'), 'python3 -m pytest'],
  ['Django and a front end', { ...django(), ...frontEnd }, 'python3 manage.py test'],
  ['a script', express({ test: 'jest', 'test:unit': 'jest unit' }), 'npm test'],
  ['a script that begins with echo', express({ test: 'echo Testing && jest --watchAll=false' }), 'npm test'],
  ['workspaces', { 'package.json': { scripts: { test: 'turbo run test' } } }, 'npm test'],
  ['pnpm', { ...express({ test: 'jest' }), 'pnpm-lock.yaml': '' }, 'pnpm test'],
  ['Yarn', express({ test: 'jest' }, { packageManager: 'yarn@4.9.1' }), 'yarn test'],
  ['Node.js and some Python', { ...express({ test: 'jest' }), 'requirements.txt': 'mkdocs' }, 'npm test'],
  [
    'NestJS',
    express({ test: 'jest', 'test:e2e': 'jest -c e2e.json' }, { devDependencies: { '@nestjs/testing': '11' } }),
    'npm run test:e2e',
  ],
  [
    'a watch mode and another script',
    express({ test: 'jest --watch', 'test:ci': 'jest', 'test:cov': 'jest --coverage', 'test:types': 'tsc' }),
    'npm run test:ci',
  ],
])('a project with %s shows its tests', async (_, files, command) => {
  const { project } = await initialized(files);

  expect(usualTestCommand(project)).toBe(command);
});

test.each([
  ['nothing', {}, 'shows no pytest, manage.py or "test" script of a backend; name the command'],
  ['only the tests of a front end', { 'requirements.txt': 'flask', ...frontEnd }, 'shows no pytest'],
  ['Go and a front end', { 'go.mod': 'module shop', 'main.go': 'package main', ...frontEnd }, 'shows no pytest'],
  ['a broken package.json', { 'package.json': '{' }, 'shows no pytest'],
  ["npm's placeholder", express({ test: 'echo "Error: no test specified" && exit 1' }), 'runs no test'],
  ['this tool as its test', express({ test: 'qflow-chaos test -- jest' }), 'calls qflow-chaos itself'],
  ['a watch mode', express({ test: 'vitest watch' }), 'watches files'],
  ['tests in a browser', express({ test: 'playwright test' }), 'tests a front end'],
  ['a backend in a folder', { 'backend/manage.py': 'import django' }, 'type "cd backend && qflow-chaos test"'],
  [
    'Django and pytest without settings',
    django('pytest'),
    'type "qflow-chaos test -- python3 -m pytest" or "qflow-chaos test -- python3 manage.py test"',
  ],
  ['two backends', { ...flask, ...express({ test: 'jest' }) }, 'pytest" or "qflow-chaos test -- npm test"'],
  ['two scripts', express({ 'test:api': 'mocha api', 'test:unit': 'mocha' }), 'test:api" or "'],
])('a project with %s gets a line that shows what to type', async (_, files, message) => {
  const { project } = await initialized(files);

  expect(() => usualTestCommand(project)).toThrow(message);
});
