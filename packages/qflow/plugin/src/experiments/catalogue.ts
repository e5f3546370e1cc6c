import { type Experiment, suiteOf } from '@qflow/core';
import { commonExperiments } from '@qflow/suites';
import { withAdditions } from './additions.ts';
import { ofDistributed } from './distributed.ts';
import { ofNetwork } from './network.ts';
import { ofNodes } from './nodes.ts';
import { byzantineBehaviour } from './protocol/byzantine-behaviour.ts';
import { containment } from './protocol/containment.ts';
import { eclipse } from './protocol/eclipse.ts';
import { equivocation } from './protocol/equivocation.ts';
import { forgedMessages } from './protocol/forged-messages.ts';
import { historyRewriting } from './protocol/history-rewriting.ts';
import { incorrectResults } from './protocol/incorrect-results.ts';
import { stalling } from './protocol/stalling.ts';
import { sybil } from './protocol/sybil.ts';
import { thresholdSignatures } from './protocol/threshold-signatures.ts';
import { wasmLimits } from './protocol/wasm-limits.ts';
import { ofResources } from './resources.ts';

/** The experiments that need knowledge of Qflow's protocol. */
export const protocolExperiments: readonly Experiment[] = [
  wasmLimits,
  thresholdSignatures,
  forgedMessages,
  incorrectResults,
];

/** Qflow's nodes can lie inside the protocol, also in simulation. So these take the place of the common experiments of their names. */
const withOwnLies = [byzantineBehaviour, equivocation, stalling, containment, sybil, eclipse, historyRewriting];

const additions = { ...ofNodes, ...ofNetwork, ...ofResources, ...ofDistributed };
const extended = new Map<object, Experiment>(
  commonExperiments.map((common) => [
    common,
    withOwnLies.find(({ name }) => name === common.name) ??
      withAdditions(common, additions[common.name]?.(common) ?? {}),
  ]),
);

/** For `Target.extend`. */
export const withQflowsAdditions = <Given extends object>(experiment: Given): Given =>
  (extended.get(experiment) as Given | undefined) ?? experiment;

/** The common experiment behind one of `experimentCatalogue`. Any other is returned as it is. */
export const withoutAdditions = (experiment: Experiment): Experiment =>
  commonExperiments.find((common) => extended.get(common) === experiment) ?? experiment;

const all = [...extended.values(), ...protocolExperiments];

/** The fifty experiments as they run on Qflow, suite by suite. */
export const experimentCatalogue: readonly Experiment[] = [...Map.groupBy(all, suiteOf).values()].flat();

const quickNames = [
  'nodes/multiple-failures',
  'network/split-brain',
  'resources/storage-exhaustion',
  'distributed/transactions',
  'byzantine/equivocation',
];

/** One of every suite, for a first run: about a minute in all on real processes. */
export const quickSet: readonly Experiment[] = experimentCatalogue.filter(({ name }) => quickNames.includes(name));
