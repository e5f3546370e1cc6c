import { mongodbAdminCommand } from '@qflow/protocols';
import type { Ping } from '../ping.ts';

const isTrue = (field: string, response: string): boolean => response.includes(`\x08${field}\0\x01`);

export const ping: Ping = {
  request: () => mongodbAdminCommand('isMaster'),
  whyNotReady: (response) => (isTrue('ismaster', response) ? null : 'MongoDB is not primary yet'),
  // Only a member without a configuration has this field. The server's package has no shell to send the command.
  followUp: (response) => (isTrue('isreplicaset', response) ? mongodbAdminCommand('replSetInitiate') : undefined),
};
