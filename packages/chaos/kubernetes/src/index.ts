export { type JobFlags, jobFlagForms, printJob } from './commands/job.ts';
export { kubernetesPlugin } from './plugin.ts';
