import { type Candidate, Corpus, counted, type KeptWorld, Search } from '@qflow/core';
import { createRandom } from '@qflow/environments';
import type { Program, RunOrder, RunRequest } from '@qflow/runner';
import { dealt, nameOf } from '@qflow/runner';
import { firstWorlds, writeCorpus } from './corpus-file.ts';
import type { Worlds } from './worlds.ts';

/** After so many lost runs in a row the next would be lost, too. */
const MOST_LOST = 5;

/** Worlds that search chooses by what the ones before have shown, for a while. @throws Misuse for a corpus that cannot be had */
export async function searchedWorlds(request: RunRequest, program: Program, workingDirectory: string): Promise<Worlds> {
  const { experiments, target, targetName, settings, rules, seed, searchMs, mostRuns, shard } = request;
  const first = await firstWorlds(request, workingDirectory);
  const keeping = typeof request.corpus === 'string' ? keptIn(request.corpus, first, workingDirectory) : null;
  const { registry } = request.catalogues;
  const random = shard ? createRandom(seed).stream(nameOf(shard)) : createRandom(seed);
  const search = new Search({ experiments, target, registry, settings, random, corpus: dealt(first, shard) });
  const candidates = new Map<RunOrder, Candidate>();
  const forMs = searchMs ?? 0;
  const endMs = performance.now() + forMs;
  let given = 0;
  let lost = 0;
  const leftMs = (): number => (lost < MOST_LOST ? Math.max(0, endMs - performance.now()) : 0);
  const limits = [
    ...(forMs < Infinity ? [`${Math.round(forMs / 1_000)} s`] : []),
    ...(mostRuns === null ? [] : [`${mostRuns} ${mostRuns === 1 ? 'run' : 'runs'}`]),
  ];
  const beginning =
    search.waiting === 0 ? '' : `, ${search.waiting} kept scenario${search.waiting === 1 ? '' : 's'} first`;
  return {
    what: `searched for ${limits.join(' or ')} from seed ${seed}${beginning}`,
    areSeeds: false,
    next() {
      // One at least, however short the time is.
      if (given === mostRuns || (given > 0 && leftMs() === 0)) return null;
      given += 1;
      const candidate = search.next();
      const { experiment, configuration } = candidate;
      const watched = keeping === null ? 'events' : 'code';
      const order = { program, target: targetName, settings, rules, configuration, watched } as const;
      const ordered = { ...order, experiment: experiment.name, seed: candidate.seed };
      candidates.set(ordered, candidate);
      return ordered;
    },
    learn(order, { features, tally, code = new Map(), file, isLost }) {
      const candidate = candidates.get(order);
      candidates.delete(order);
      lost = isLost === true ? lost + 1 : 0;
      if (candidate === undefined) return;
      search.learn(candidate, [...features, ...code.keys()], tally);
      if (file.outcome.verdict !== 'pass' || tally === undefined) return;
      const world = { experiment: order.experiment, seed: order.seed, configuration: candidate.configuration };
      keeping?.corpus.add(world, { events: tally.events, features, code });
    },
    progress: (runs, tookS) => ({
      done: `${runs} runs, of which ${search.kept} showed something new`,
      leftS: Math.ceil(
        Math.min(leftMs() / 1_000, mostRuns === null ? Infinity : ((mostRuns - runs) * tookS) / Math.max(1, runs)),
      ),
    }),
    end(say) {
      if (lost >= MOST_LOST) say(`The search ended early: its last ${lost} runs were lost.`);
      if (keeping !== null) say(keeping.write());
    },
  };
}

function keptIn(file: string, first: readonly KeptWorld[], workingDirectory: string) {
  // A place that refuses the file says so before the search, and not after it.
  writeCorpus(file, first, workingDirectory);
  const corpus = new Corpus(first);
  return {
    corpus,
    /** Gives back a line that says what came of it. */
    write(): string {
      const worlds = corpus.worlds();
      const fresh = worlds.filter((world) => !first.some((old) => old.configuration === world.configuration));
      try {
        writeCorpus(file, worlds, workingDirectory);
      } catch (thrown) {
        // The verdicts are worth more than the corpus.
        return (thrown as Error).message;
      }
      return `Corpus: ${file} (${counted(worlds.length, 'scenario')}, ${fresh.length} new)`;
    },
  };
}
