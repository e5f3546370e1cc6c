// The entry point of 0.2.0. It is not compiled, since @qflow/compose is built after this package.
export { docker, examineDocker, labelled, openEngine, sweep } from '@qflow/compose';
