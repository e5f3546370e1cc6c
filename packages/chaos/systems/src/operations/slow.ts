import type { Target } from '@qflow/core';
import { requestsHeld, slowRequestsExtension } from '@qflow/suites';

/** The members that give the fault `slow-requests` to a target with the operation `slow`. */
export function withSlowRequests({ offers, extension }: Pick<Target, 'offers' | 'extension'>) {
  const { capabilities, start } = slowRequestsExtension;
  return {
    ...(offers && { offers: [...offers, requestsHeld.name] }),
    extension: { ...extension, start, capabilities: [...(extension?.capabilities ?? []), ...capabilities] },
  } satisfies Partial<Target>;
}
