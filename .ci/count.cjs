// Adds up the files that it is given: reports of the test runner, and results of experiments. What failed is named last, where
// the end of a long output is all that is kept. With --failed it prints the test files of one report that have to run again,
// with --inconclusive the experiments of one result that showed nothing.
const { existsSync, readFileSync } = require('node:fs');
const { basename, dirname, join, relative } = require('node:path');

const read = (file) => JSON.parse(readFileSync(file, 'utf8'));
const place = (name) => relative(process.cwd(), name);

/** Of a report of tests, each that failed. A file that could not even be loaded holds no failed test, and is a failure all the same. */
const failedTests = ({ testResults }) =>
  testResults
    .filter(({ status }) => status === 'failed')
    .flatMap(({ name, message, assertionResults }) => {
      const failed = assertionResults.filter((test) => test.status === 'failed');
      return failed.length === 0
        ? [{ file: place(name), test: 'broken test file', why: message }]
        : failed.map((test) => ({ file: place(name), test: test.fullName, why: test.failureMessages[0] }));
    });

/** What failed beside others may pass alone: a busy machine starves clusters of real processes. It is told all the same. */
function ofTests(report, file) {
  const again = file.replace(/\.json$/, '-again.json');
  const first = failedTests(report);
  const still = first.length > 0 && existsSync(again) ? failedTests(read(again)) : first;
  const isStill = (one) => still.some(({ file, test }) => file === one.file && test === one.test);
  for (const one of first.filter((one) => !isStill(one))) tell('passed only when it ran alone', one);
  for (const one of still) tell('failed', one);
  const broken = first.filter(({ test }) => test === 'broken test file').length;
  const all = report.numPassedTests + report.numFailedTests + broken;
  return { passed: all - still.length, failed: still.length };
}

const experimentsOf = (result) => Object.values(result).flatMap((part) => part?.details ?? []);

/** The last run of each experiment, and those before it. The runs of `DIR/result.json` are repeated in `DIR/again/result.json`. */
function runsOf(file) {
  const again = join(dirname(file), 'again', basename(file));
  const later = existsSync(again) ? runsOf(again) : { last: [], earlier: [] };
  const isRepeated = ({ id }) => later.last.some((one) => one.id === id);
  const own = experimentsOf(read(file));
  return {
    last: [...own.filter((one) => !isRepeated(one)), ...later.last],
    earlier: [...own.filter(isRepeated), ...later.earlier],
  };
}

/** Here every experiment has to pass: what is inconclusive failed to show anything. */
function ofExperiments(file) {
  const { last, earlier } = runsOf(file);
  const failed = last.filter(({ verdict }) => verdict !== 'pass');
  const told = ({ id, verdict, reason, seed }) => ({ file, test: `${id}, seed ${seed}`, why: `${verdict}: ${reason}` });
  for (const one of earlier) tell('ran again', told(one));
  for (const one of failed) tell('failed', told(one));
  return { passed: last.length - failed.length, failed: failed.length };
}

function tell(what, { file, test, why = '' }) {
  console.log(`${what}: ${file}: ${test}\n    ${why.split('\n').slice(0, 5).join('\n    ').slice(0, 1_000)}`);
}

function countsOf(file) {
  try {
    const report = read(file);
    return 'testResults' in report ? ofTests(report, file) : ofExperiments(file);
  } catch {
    console.log(`a run ended without its report, which counts as one failure: ${file}`);
    return { passed: 0, failed: 1 };
  }
}

const [, , first, ...others] = process.argv;
if (first === '--failed') {
  const files = existsSync(others[0]) ? failedTests(read(others[0])).map(({ file }) => file) : [];
  for (const file of new Set(files)) console.log(file);
} else if (first === '--inconclusive') {
  const all = existsSync(others[0]) ? experimentsOf(read(others[0])) : [];
  for (const { id } of all.filter(({ verdict }) => verdict === 'inconclusive')) console.log(id);
} else {
  const counts = [first, ...others].map(countsOf);
  const sum = (kind) => counts.reduce((total, count) => total + count[kind], 0);
  console.log(`${sum('passed')} passed, ${sum('failed')} failed`);
  process.exitCode = sum('failed') > 0 || sum('passed') === 0 ? 1 : 0;
}
