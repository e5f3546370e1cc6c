// Codes of failed operations that Qflow's client sets itself. All others are those of the API.

/** The proof of the answer does not hold. */
export const FORGED = 'forged-answer';

/** The node is overloaded for lack of disk space. */
export const DISK_FULL = 'disk-full';
