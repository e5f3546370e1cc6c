/** Results of 0.5.0 and 0.6.0 relate endpoints, paths and findings to earlier releases. Only the gate of those runs has read that. */
const REMOVED_KEYS = ['isNew', 'since', 'formerName', 'formerId', 'isExcused'];

/** Brings a stored finding, or an endpoint with its paths, into today's form. Any other value is left to the schema. */
export function withoutRemovedKeys(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return stored;
  const kept = Object.fromEntries(Object.entries(stored).filter(([key]) => !REMOVED_KEYS.includes(key)));
  return Array.isArray(kept.paths) ? { ...kept, paths: kept.paths.map(withoutRemovedKeys) } : kept;
}
