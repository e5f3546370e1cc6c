export { allOrNothing } from '@qflow/checkers';
