// `qflow-chaos/environments`. Every name is a promise to users.

export {
  createRandom,
  firstDifference,
  namespaces,
  openProxyServer,
  openWire,
  type ProxyServer,
  processes,
  simulation,
  startPacketSwitch,
} from '@qflow/environments';
export {
  commandAlert,
  commandProbe,
  fileLever,
  findLeftovers,
  hostClock,
  recover,
  stateDirectory,
  webhook,
  webProbe,
} from '@qflow/host';
