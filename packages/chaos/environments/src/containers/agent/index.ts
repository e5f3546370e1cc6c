// Both ends of an agent's session. Undo commands load this entry, so it stays free of the core.
export { agentCommand, agentSession } from '../agent-session.ts';
export { emit, serve } from './serve.ts';
