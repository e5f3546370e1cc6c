import { type ChaosTestResults, categoriesOf } from '@qflow/core';

/** A pass says nothing about a service that no fault has hit. Null where each got one. */
export function sparedServicesLine(result: ChaosTestResults): string | null {
  const hit = categoriesOf(result)
    .flatMap(({ details }) => details)
    .flatMap(({ faults }) => faults)
    .flatMap(({ nodes, injectedAtMs }) => (injectedAtMs === null ? [] : nodes));
  const spared = (result.run.services ?? []).filter(({ nodes }) => !nodes.some((node) => hit.includes(node)));
  if (spared.length === 0) return null;
  const names = spared.map(({ name }) => name).join(', ');
  return `${spared.length === 1 ? 'This service' : 'These services'} got no fault: ${names}.`;
}
