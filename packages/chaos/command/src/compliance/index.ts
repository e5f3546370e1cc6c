// `qflow-chaos/compliance`: Vitest suites for authors of environments and targets.
export { environmentCompliance, linkCompliance } from '@qflow/environments/compliance';
export { registerTargetCompliance } from '@qflow/targets/compliance';
