import { expect, test } from 'vitest';
import { hasSwitchForTests, isInBranchForTests } from './test-switches.ts';

const linesInBranch = (source: string): readonly string[] =>
  source
    .split('\n')
    .flatMap((text, at, all) => (/\brun\w+/.test(text) && isInBranchForTests(all, at + 1) ? /run\w+/.exec(text)! : []));

test('only the branch that tests alone take counts as one for tests', () => {
  const source = `
import env from './env';
async function add(job) {
  if (process.env.NODE_ENV === 'test') {
    for (const step of job)
      await runInline(step);
  } else {
    await runQueued(job);
  }
  if (process.env.NODE_ENV !== 'test') runInProduction();
  if (process.env.NODE_ENV === 'test' || job.isUrgent) runUrgent();
  if (env.isTest) return runAtOnce();
  runAlways();
}

from django.conf import settings
def add(job):
    if settings.TESTING:
        runEager(job)
    if not settings.TESTING:
        runLater(job)
    if (settings.TESTING) or job.is_urgent:
        runSoon(job)
`;

  expect(linesInBranch(source)).toEqual(['runInline', 'runAtOnce', 'runEager']);
});

test.each([
  'def pay():\n  if os.getenv("APP_ENV", "dev") == "test":',
  'def pay():\n  if os.environ.get("TESTING"):',
  'TESTING = "pytest" in sys.modules\ndef pay():\n  if TESTING:',
  'from flask import (\n  abort,\n  current_app,\n)\ndef pay():\n  if current_app.config["TESTING"]:',
  'app = Flask(__name__)\ndef pay():\n  if app.testing:',
  "const { isTest } = require('./env');\nfunction pay() {\n  if (isTest()) {",
])('%j asks a setting or an environment variable', (source) => {
  expect(hasSwitchForTests(source)).toBe(true);
});

test.each([
  'def pay(order):\n  if order.is_test:',
  'def ping(device):\n  if device.testing:',
  'def deploy(target):\n  if target.env == "test":',
  'def pay(self):\n  if self.settings.testing:',
  'def pay(is_test):\n  if is_test:',
  'from flask_login import current_user\ndef pay():\n  if current_user.is_test:',
  'from django.conf import settings\ndef pay(shop):\n  settings = shop.settings\n  if settings.is_test:',
  "import config from './config';\nconst pay = (order, config) => {\n  if (config.isTest) {",
  'function pay(order) {\n  const { isTest } = order;\n  if (isTest) {',
])('%j asks the data of a request', (source) => {
  expect(hasSwitchForTests(source)).toBe(false);
});
