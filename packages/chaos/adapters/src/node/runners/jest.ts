import vm from 'node:vm';
import { loaded, onLoad } from '../hooks/commonjs.ts';
import type { Library } from '../hooks/library.ts';
import { type Internal, wrapped } from '../hooks/wrap.ts';
import { forgetJestMocks } from '../mocks/jest.ts';
import { watchHandlers } from '../pause/errors.ts';
import { withOwnMemory } from '../pause/memory.ts';
import { followCircus } from './jest-circus.ts';
import { followJasmine } from './jest-jasmine.ts';
import { end, mayHoldChosen, nameOf, noteSelection, position } from './progress.ts';
import { takeTurn } from './turns.ts';

const SERIAL = {
  runInBand: true,
  maxWorkers: 1,
  maxConcurrency: 1,
  workerIdleMemoryLimit: undefined,
  watch: false,
  watchAll: false,
  // Jest ends its workers whatever they hold open, but not itself.
  forceExit: true,
  // Cases would count as coverage, and one test alone would miss the thresholds.
  collectCoverage: false,
};

type Follow = (file: string, environment: Internal, runtime: Internal, library: Library) => void;

function hookFramework(path: RegExp, follow: Follow): void {
  onLoad(path, (module, library) => {
    module.exports = wrapped(module.exports.default ?? module.exports, async (run, args) => {
      const [, , environment, runtime, file] = args;
      position.group = nameOf(file);
      watchHandlers(library.need(environment?.global, 'environment.global').process);
      follow(file, environment, runtime, library);
      let error: unknown;
      try {
        const result = await withOwnMemory<Internal>(() => run(...args));
        error = result.testExecError;
        return result;
      } catch (thrown) {
        error = thrown;
        throw thrown;
      } finally {
        if (error) end(nameOf(file), 'failed', error);
        forgetJestMocks();
      }
    });
  });
}

/** Jest evaluates the project's modules itself. */
function watchSandbox(module: Internal, { wrap }: Library): void {
  const { prototype } = module.exports.default ?? module.exports;
  const announce = (evaluate: Internal, args: Internal[]) => {
    const result = evaluate(...args);
    loaded(args[0]);
    return result;
  };
  if (prototype._execModule) wrap(prototype, '_execModule', announce);
  else {
    wrap(vm, 'compileFunction', (compile, args) =>
      args[1]?.[0] === 'module' ? wrapped(compile(...args), announce) : compile(...args),
    );
  }
}

export function hookJest(): void {
  onLoad(/^jest-config\/build\/index\.js$/, (module, { wrap, need }) =>
    wrap(module.exports, 'readConfigs', (read, args) => {
      const serial = (all: Internal) => ({
        ...all,
        globalConfig: { ...need(all.globalConfig, 'globalConfig'), ...SERIAL },
      });
      takeTurn();
      // Jest reads these flags again, past its configuration.
      Object.assign(args[0], { watch: false, watchAll: false });
      const configs = read(...args);
      return configs.then ? configs.then(serial) : serial(configs);
    }),
  );
  onLoad(/^jest-runner\/build\/index\.js$/, (module, { wrap }) =>
    wrap((module.exports.default ?? module.exports).prototype, 'runTests', (run, [tests, ...rest]) => {
      noteSelection('Jest');
      return run(
        tests.filter(({ path }: Internal) => mayHoldChosen(path)),
        ...rest,
      );
    }),
  );
  onLoad(/^@jest\/test-sequencer\/build\/index\.js$/, (module, { wrap }) =>
    // The default order follows the last durations and outcomes, so two runs would pause different tests.
    wrap(module.exports.default?.prototype, 'sort', (_, [tests]) => {
      if (tests.length === 0) noteSelection('Jest');
      return [...tests].sort((one, other) => (one.path < other.path ? -1 : 1));
    }),
  );
  onLoad(/^jest-runtime\/build\/index\.js$/, watchSandbox);
  hookFramework(/^jest-circus\/(build\/)?runner\.js$/, followCircus);
  hookFramework(/^jest-jasmine2\/build\/index\.js$/, followJasmine);
}
