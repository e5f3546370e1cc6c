// Runs in the guest, as an ordinary account: node steps.mjs [STEP...]. The steps judge faults and clean-up, never times.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { homedir, release } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { fuseUsers, inventory, processes } from './machine.mjs';

const results = `${homedir()}/results`;
const records = `${homedir()}/.local/state/qflow-chaos/runs`;

const steps = {
  doctor() {
    assert.notEqual(process.getuid(), 0);
    assert.match(readFileSync('/proc/self/status', 'utf8'), /^CapEff:\s0+$/m);
    assert.equal(readFileSync('/proc/self/cgroup', 'utf8'), '0::/session.scope\n');
    assert.deepEqual(inventory().interfaces, ['lo']);
    const report = tool(0, 'doctor --env namespaces');
    console.log(report);
    assert.match(report, /^yes +FUSE disks/m);
  },

  race() {
    const words = 'races/spend --config race/chaos.yaml';
    assert.deepEqual(failedChecks(run('race', 1, words)), ['serial-order']);
    run('race-fixed', 0, words, { FIXED: '1' });
  },

  partition() {
    verifiedFault(run('partition', 0, 'vm/partition --config etcd.yaml --env namespaces'));
  },

  'power-failure'() {
    const words = 'vm/power-failure --config store.yaml';
    const unsynced = run('power-failure-unsynced', 1, words, { STORE: 'unsynced' });
    verifiedFault(unsynced);
    assert.deepEqual(failedChecks(unsynced), ['no-lost-elements']);
    verifiedFault(run('power-failure', 0, words));
  },

  memory() {
    const { proof } = verifiedFault(run('memory', 0, 'vm/memory --config store.yaml'));
    assert.deepEqual(proof.evidence.ended, ['n1']);
  },

  async watchdog() {
    const { pid } = await runUntilPaused('watchdog', 'processes');
    process.kill(pid, 'SIGKILL');
    await eventually(() => assert.deepEqual(readdirSync(records), []));
  },

  async recover() {
    const { pid } = await runUntilPaused('recover', 'namespaces');
    // A run that saw a watchdog die would remove the faults itself. The cluster has one, and the commands have another.
    process.kill(pid, 'SIGSTOP');
    for (const record of readdirSync(records).filter((name) => name.endsWith('.json'))) {
      process.kill(JSON.parse(readFileSync(`${records}/${record}`, 'utf8')).watchdog.pid, 'SIGKILL');
    }
    process.kill(pid, 'SIGKILL');
    console.log(tool(5, 'recover --check'));
    assert.ok(existsSync('locked'));
    console.log(tool(0, 'recover'));
    tool(0, 'recover --check');
  },
};

function tool(exitCode, words, variables = {}) {
  const { status, stdout } = spawnSync('qflow-chaos', words.split(' '), {
    env: { ...process.env, ...variables },
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  assert.equal(status, exitCode, `qflow-chaos ${words} exited with ${status}\n${stdout.slice(0, 4000)}`);
  return stdout;
}

/** Runs one experiment, and returns its result. */
function run(name, exitCode, words, variables) {
  console.log(tool(exitCode, `run ${words} --seed 1 --strict --out ${results}/${name}`, variables));
  const result = JSON.parse(readFileSync(`${results}/${name}/result.json`, 'utf8'));
  const [experiment] = experimentsIn(result);
  assert.deepEqual(experiment.residue, []);
  return experiment;
}

const experimentsIn = (part) =>
  part instanceof Object ? (part.residue ? [part] : Object.values(part).flatMap(experimentsIn)) : [];

const failedChecks = ({ checks }) => checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);

function verifiedFault({ faults: [fault] }) {
  assert.ok(fault.proof.proved && fault.healed.proved, JSON.stringify(fault));
  return fault;
}

async function runUntilPaused(name, environment) {
  const words = `run vm/killed --config store.yaml --env ${environment} --out ${results}/${name}`;
  const child = spawn('qflow-chaos', words.split(' '), { stdio: ['ignore', 'ignore', 'inherit'] });
  while (!(existsSync('locked') && processes().some(({ state }) => state === 'T'))) {
    assert.equal(child.exitCode ?? child.signalCode, null, 'the run ended before its faults');
    await sleep(500);
  }
  assert.ok(fuseUsers() > 0);
  return child;
}

async function eventually(check) {
  for (const endMs = performance.now() + 30_000; performance.now() < endMs; await sleep(1000)) {
    try {
      return check();
    } catch {}
  }
  check();
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(steps);
const unknown = names.find((name) => !Object.hasOwn(steps, name));
if (unknown !== undefined) {
  console.error(`There is no step "${unknown}"; there are: ${Object.keys(steps).join(' ')}`);
  process.exit(2);
}

console.log(`Linux ${release()}, Node.js ${process.versions.node}, uid ${process.getuid()}`);
for (const name of names) {
  const before = inventory();
  try {
    await steps[name]();
    await eventually(() => assert.deepEqual(inventory(), before));
    console.log(`step ${name} passed`);
  } catch (error) {
    console.log(`step ${name} failed: ${error.message}`);
    process.exitCode = 1;
  }
}
if (process.exitCode === 1 && existsSync(results)) cpSync(results, '/out', { recursive: true });
