// Workloads made of the images of .ci/beds.

/** The id of a note is its text in hex, so any replica serves any read. With STORE, each request calls that service first. */
const server = `const { STORE, GRACEFUL } = process.env;
const server = require('http').createServer(async (request, response) => {
  if (request.url === '/ready') return response.end();
  try {
    const body = await require('stream/consumers').text(request);
    if (STORE) await (await fetch(STORE, { signal: AbortSignal.timeout(1000) })).text();
    const text = body ? JSON.parse(body).text : Buffer.from(request.url.split('/').pop(), 'hex').toString();
    setTimeout(() => response.end(JSON.stringify({ id: Buffer.from(text).toString('hex'), text })), 100);
  } catch {
    response.writeHead(503).end();
  }
}).listen(3000);
process.on('SIGTERM', () => {
  console.log('got SIGTERM');
  if (GRACEFUL) server.close(() => process.exit());
  else process.exit();
});`;

export const notes = { entry: 'web:80', write: 'POST /notes {"text": {value}}', read: 'GET /notes/{write.id}' };

export function deployment(
  name: string,
  { replicas = 2, isGraceful = true, partOf = 'shop', store = '', pod = {} } = {},
) {
  const container = {
    name,
    image: 'localhost/bed/node:1',
    command: ['node', '--eval', server],
    env: [
      { name: 'GRACEFUL', value: isGraceful ? '1' : '' },
      { name: 'STORE', value: store },
    ],
    ports: [{ name: 'http', containerPort: 3000 }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    readinessProbe: { httpGet: { path: '/ready', port: 'http' }, periodSeconds: 1, timeoutSeconds: 3 },
    ...(isGraceful ? { lifecycle: { preStop: { sleep: { seconds: 4 } } } } : {}),
  };
  const template = {
    metadata: { labels: { app: name, 'part-of': partOf } },
    spec: { shareProcessNamespace: true, containers: [container], ...pod },
  };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 'http' }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { replicas, selector: { matchLabels: { app: name } }, template },
    },
  ];
}

export const budget = (name: string, minAvailable: number) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name },
  spec: { minAvailable, selector: { matchLabels: { app: name } } },
});

export const etcdRequests = {
  entry: 'store:2379',
  write: 'PUT /v2/keys/{key}?value={value}',
  read: 'GET /v2/keys/{key}?quorum=true',
  ready: 'GET /version',
  leader: 'GET /v2/stats/self',
  rate: 30,
  promises: { failover: '10s' },
};

/** Three members, spread over the kubelets. */
export function etcd() {
  const selector = { matchLabels: { app: 'store' } };
  const container = {
    name: 'etcd',
    image: 'localhost/bed/etcd:1',
    env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
    command: [
      ...'etcd --name=$(POD) --data-dir=/data/etcd --logger=zap --log-level=error --enable-v2 --pre-vote'.split(' '),
      '--listen-client-urls=http://0.0.0.0:2379',
      '--listen-peer-urls=http://0.0.0.0:2380',
      '--advertise-client-urls=http://$(POD).store:2379',
      '--initial-advertise-peer-urls=http://$(POD).store:2380',
      `--initial-cluster=${[0, 1, 2].map((n) => `store-${n}=http://store-${n}.store:2380`)}`,
    ],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    readinessProbe: { httpGet: { path: '/health', port: 2379 }, periodSeconds: 1 },
  };
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: selector,
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const metadata = { name: 'store' };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: {
        clusterIP: 'None',
        publishNotReadyAddresses: true,
        selector: selector.matchLabels,
        ports: [{ port: 2379 }],
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: {
        serviceName: 'store',
        replicas: 3,
        podManagementPolicy: 'Parallel',
        selector,
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
        template: {
          metadata: { labels: { app: 'store', 'part-of': 'shop' } },
          spec: { shareProcessNamespace: true, topologySpreadConstraints: [spread], containers: [container] },
        },
      },
    },
  ];
}
