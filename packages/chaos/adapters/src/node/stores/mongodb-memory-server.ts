import { onLoad } from '../hooks/commonjs.ts';

/**
 * Each client of MongoDB is led to the run's store, also the one that would initiate a replica set, or shut a member down.
 * So the members start as plain servers, which stay idle.
 */
export function hookMongodbMemoryServer(): void {
  onLoad(/^mongodb-memory-server-core\/lib\/util\/MongoInstance\.js$/, (module, { need, wrap }) => {
    const prototype = (module.exports.MongoInstance ?? module.exports.default)?.prototype;
    wrap(prototype, 'prepareCommandArgs', (prepare, args, instance) => {
      const options = need(instance.instanceOpts ?? instance.opts?.instance, 'instanceOpts');
      options.replSet = undefined;
      return prepare(...args);
    });
  });
  onLoad(/^mongodb-memory-server-core\/lib\/MongoMemoryReplSet\.js$/, (module, { wrap }) => {
    // Only a replica set needs this hook, so a version without the method still serves as a single server.
    const prototype = (module.exports.MongoMemoryReplSet ?? module.exports.default)?.prototype;
    if (prototype?._initReplSet) wrap(prototype, '_initReplSet', async (_, __, set) => set.stateChange('running'));
  });
}
