/** Marks the thread that talks to the tool. */
export const RELAY_VARIABLE = 'QFLOW_CHAOS_RELAY';
/** Marks the thread of the module hooks, in which Node.js loads the adapter too. */
export const LOADER_VARIABLE = 'QFLOW_CHAOS_LOADER';
/** Marks the descendants of a test file of `node --test`, which inherit the variables of a test file. */
export const TEST_FILE_VARIABLE = 'QFLOW_CHAOS_TEST_FILE';
/** Marks a runner whose turn has come, and its descendants. */
export const TURN_VARIABLE = 'QFLOW_CHAOS_TURN';
