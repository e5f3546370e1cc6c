// Tells the tool which ports Testcontainers has given to the tests, so that a worker may reach them.
import { onLoad } from '../hooks/commonjs.ts';
import { mayBeOfCase } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';

export function followContainerPorts(): void {
  onLoad(/^testcontainers\/.*\/started-generic-container\.js$/, ({ exports }, { wrap }) => {
    const prototype = exports.StartedGenericContainer?.prototype ?? {};
    for (const name of ['getMappedPort', 'getFirstMappedPort'].filter((one) => one in prototype)) {
      wrap(prototype, name, (portOf, args) => {
        const port = portOf(...args);
        if (!mayBeOfCase()) tell('dial', { target: `localhost:${port}`, isOfContainers: true });
        return port;
      });
    }
  });
}
