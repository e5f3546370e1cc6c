import { type Experiment, forTarget, register, type Workload, withNeedsOf, workloads } from '@qflow/core';
import { applicationOf } from '../application/described.ts';
import { withItems } from '../application/experiment.ts';
import { startupSuite } from '../application/startup.ts';
import { appSuite } from '../application/suite.ts';
import { writesAndLinks, writesAndLoneNodes, writesAndNodes } from '../experiments/acknowledged-writes.ts';
import { guaranteeExperiments } from '../experiments/guarantees.ts';
import { withStorageSuite } from '../experiments/storage/suite.ts';
import type { OwnSystem } from '../system/own-system.ts';

/** The experiments that a system can be asked: those that everybody is, as far as it serves them, and its own. */
export function experimentsOf(
  {
    target,
    operations,
    experiments = [],
    checks = [],
  }: Pick<OwnSystem, 'target' | 'operations' | 'experiments' | 'checks'>,
  everybodys: readonly Experiment[],
): readonly Experiment[] {
  const builtIn = [
    ...everybodys.map((one) => forTarget(target, one)),
    ...guaranteeExperiments(target).filter(({ name }) => !everybodys.some((one) => one.name === name)),
  ];
  const { application, isApplication } = applicationOf(target) ?? {};
  const areIndependent = isApplication === true && application?.requests.leader === undefined;
  const marked = (one: Experiment): Experiment => withNeedsOf(target, one, areIndependent);
  const hasLeader = marked({ ...writesAndNodes, about: 'leader' }).inapplicable === undefined;
  const writes = [hasLeader ? writesAndNodes : writesAndLoneNodes, writesAndLinks];
  const given = [...withStorageSuite([...builtIn, ...writes], target), ...experiments].map(marked);
  const derived = (application === undefined ? [] : [...appSuite(application), ...startupSuite(application)]).filter(
    ({ name }) => !given.some((one) => one.name === name),
  );
  return (isApplication ? [...derived, ...given] : [...given, ...derived]).map((written) => {
    const experiment = written.isOfApplication ? written : withoutOthers(written, target);
    const served = {
      ...experiment,
      workload: {
        ...(operations === undefined ? experiment.workload : within(experiment.workload, operations, target)),
        // Nobody knows what a node does alone: one that is cut off is asked on, for it may tell old news.
        asksNodesAlone: true,
      },
      // Its own first: whether answers are understood at all tells more than what the others lack.
      checks: [...checks, ...experiment.checks],
    };
    return application !== undefined && (isApplication || written.isOfApplication)
      ? withItems(served, application)
      : served;
  });
}

/**
 * A system that survives no lost node, as one of a single node, cannot serve meanwhile. What it has once the node is back is
 * worth asking all the same.
 */
function withoutOthers(experiment: Experiment, { size, attached, tolerance }: OwnSystem['target']): Experiment {
  const nodes = attached?.nodes ?? size ?? experiment.cluster.nodes;
  if (tolerance(nodes) > 0) return experiment;
  const why = 'it promises to serve with all its nodes only';
  const needed = experiment.checks.find(({ name, timing }) => timing === true && experiment.answeredBy?.includes(name));
  return {
    ...experiment,
    ...(needed && {
      notPromised: `Its question is answered by the check "${needed.name}", and ${why}. It runs where "tolerates" is 1 or more.`,
    }),
    beyondTolerance: experiment.beyondTolerance ?? { nodes, why: `${why}: what it has afterwards is the question` },
    checks: experiment.checks.filter(({ timing }) => timing !== true),
    leftOut: [
      ...(experiment.leftOut ?? []),
      ...experiment.checks.flatMap(({ name, timing }) => (timing === true ? [{ what: name, why }] : [])),
    ],
  };
}

/** The same load without operations that nobody serves: their share goes to plain writes. */
function within(workload: Workload, operations: readonly string[], target: OwnSystem['target']): Workload {
  const { name, options = {} } = workload;
  if ((name === 'documents' || name === 'blocks') && options.register && !target.workloads.includes('register'))
    return workloads[name]({ ...options, register: null });
  const mix = options.mix as Readonly<Record<'read' | 'write' | 'cas', number>> | undefined;
  if (name !== 'register' || mix === undefined || mix.cas === 0 || operations.includes('cas')) return workload;
  return register({ ...options, mix: { read: mix.read, write: mix.write + mix.cas, cas: 0 } });
}
