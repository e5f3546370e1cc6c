/** A stream's name decides its numbers, so stored seeds depend on this one. */
export const THROUGHOUT_STREAM = 'liar';
