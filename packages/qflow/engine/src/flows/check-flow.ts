import { encode } from '../codec/codec.ts';
import { Malformed, orMalformed } from '../codec/malformed.ts';
import { checkGraph } from './check-graph.ts';
import { type CodeStep, type Condition, end, type Flow, failure, type Step } from './flow.ts';
import { flowBounds, greatestResources, smallestResources } from './flow-bounds.ts';
import { flowCodec } from './flow-codec.ts';
import { moduleBytes } from './module-bytes.ts';
import type { Path, Problem } from './problem.ts';

/** What is wrong with a flow: its values, its graph, its size. Nodes refuse alike what has any problem. */
export function checkFlow(flow: Flow): readonly Problem[] {
  const problems: Problem[] = [];
  const note = (path: Path, problem: string): void => {
    problems.push({ path, problem });
  };
  const within = (path: Path, value: number, least: number, most: number): void => {
    if (!Number.isSafeInteger(value) || value < least || value > most) {
      note(path, `has to be a whole number from ${least} to ${most}`);
    }
  };

  within(['greatestSteps'], flow.greatestSteps, 1, flowBounds.greatestSteps);
  if (flow.steps.length === 0 || flow.steps.length > flowBounds.steps) {
    note(['steps'], `has to have 1 to ${flowBounds.steps} steps`);
  }
  flow.steps.forEach((step, index) => {
    const path = ['steps', index];
    if (step.id === end || step.id === failure) {
      note([...path, 'id'], `"${step.id}" is where a flow ends: call the step something else`);
    }
    checkStep(step, path, note, within);
  });
  if (problems.length === 0) {
    problems.push(...checkGraph(flow));
  }
  return problems.length > 0 ? problems : checkSize(flow);
}

type Note = (path: Path, problem: string) => void;
type Within = (path: Path, value: number, least: number, most: number) => void;

function checkStep(step: Step, path: Path, note: Note, within: Within): void {
  switch (step.type) {
    case 'task':
    case 'module-call':
      checkCode(step, path, note, within);
      break;
    case 'condition': {
      const nodes = checkCondition(step.condition, [...path, 'condition'], note);
      if (nodes > flowBounds.conditionNodes) {
        note([...path, 'condition'], `has ${nodes} parts, more than ${flowBounds.conditionNodes}`);
      }
      break;
    }
    case 'parallel':
      if (step.branches.length < 1 || step.branches.length > flowBounds.branches) {
        note([...path, 'branches'], `has to have 1 to ${flowBounds.branches} branches`);
      }
      break;
    case 'event-trigger':
      within([...path, 'timeout'], step.timeout, 1, flowBounds.timeout.event);
      break;
  }
}

function checkCode(step: CodeStep, path: Path, note: Note, within: Within): void {
  if (step.type === 'module-call' && moduleBytes(step.module) === null) {
    note([...path, 'module'], 'has to be a WebAssembly module in base64');
  }
  within([...path, 'timeout'], step.timeout, 1, flowBounds.timeout.code);
  for (const name of ['memoryBytes', 'fuel', 'outputBytes', 'stackBytes'] as const) {
    within(
      [...path, 'resourceLimits', name],
      step.resourceLimits[name],
      smallestResources[name],
      greatestResources[name],
    );
  }
  const { retryPolicy } = step;
  const own = [...path, 'retryPolicy'];
  within([...own, 'maxAttempts'], retryPolicy.maxAttempts, 1, flowBounds.attempts);
  within([...own, 'backoffMs'], retryPolicy.backoffMs, 0, flowBounds.backoffMs);
  within([...own, 'greatest'], retryPolicy.greatest, retryPolicy.backoffMs, flowBounds.backoffMs);
  if (!(retryPolicy.factor >= 1 && retryPolicy.factor <= flowBounds.factor)) {
    note([...own, 'factor'], `has to be from 1 to ${flowBounds.factor}`);
  }
}

/** How many parts it has. */
function checkCondition(condition: Condition, path: Path, note: Note): number {
  if ('compare' in condition) {
    const { compare } = condition;
    checkPath(compare.path, [...path, 'compare', 'path'], note);
    if ('valueAt' in compare) {
      checkPath(compare.valueAt, [...path, 'compare', 'valueAt'], note);
    }
    return 1;
  }
  if ('not' in condition) {
    return 1 + checkCondition(condition.not, [...path, 'not'], note);
  }
  const name = 'all' in condition ? 'all' : 'any';
  const parts = 'all' in condition ? condition.all : condition.any;
  if (parts.length === 0) {
    note([...path, name], 'has to have at least one part');
  }
  return parts.reduce((nodes, part, index) => nodes + checkCondition(part, [...path, name, index], note), 1);
}

function checkPath(text: string, path: Path, note: Note): void {
  const [root, ...rest] = text.split('.');
  const isRoot = root === 'input' || root === 'outputs' || root === 'failure';
  if (!isRoot || rest.some((part) => part === '')) {
    note(path, 'has to be a dotted path that begins with input, outputs or failure');
  }
}

/** The codec bounds every text and list, so it has the last word. */
function checkSize(flow: Flow): readonly Problem[] {
  const bytes = orMalformed(() => encode(flowCodec, flow));
  if (bytes instanceof Malformed) {
    return [{ path: pathOf(bytes.path), problem: bytes.problem }];
  }
  return bytes.length > flowBounds.definitionBytes
    ? [{ path: [], problem: `the definition takes ${bytes.length} bytes, more than ${flowBounds.definitionBytes}` }]
    : [];
}

/** `steps[1].id` in its parts. */
const pathOf = (text: string): Path =>
  [...text.matchAll(/\[(\d+)\]|[^.[\]]+/g)].map(([part, place]) => (place === undefined ? part : Number(place)));
