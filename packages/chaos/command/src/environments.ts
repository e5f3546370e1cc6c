// `qflow-chaos/environments` in a checkout, as the packed package has it.
export * from '@qflow/environments';
