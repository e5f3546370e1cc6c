// Stands in for the cluster's DNS: A records of services and of the pods behind headless ones. It asks nobody but the API server.
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { json } from 'node:stream/consumers';

const host = '10.83.0.1';
const [ca, cert, key] = ['ca.crt', 'admin.crt', 'admin.key'].map((file) => readFileSync(file));
const ask = (path) =>
  new Promise((resolve, reject) => get({ host, port: 6443, path, ca, cert, key }, resolve).on('error', reject)).then(
    json,
  );

async function addressesOf(name) {
  const [, pod, service, space] = /^(?:([\w-]+)\.)?([\w-]+)\.([\w-]+)\.svc\.cluster\.local$/.exec(name) ?? [];
  if (service === undefined) return [];
  const { spec } = await ask(`/api/v1/namespaces/${space}/services/${service}`);
  if (spec?.clusterIP === undefined) return [];
  if (spec.clusterIP !== 'None') return pod === undefined ? [spec.clusterIP] : [];
  const { items } = await ask(
    `/apis/discovery.k8s.io/v1/namespaces/${space}/endpointslices?labelSelector=kubernetes.io/service-name=${service}`,
  );
  return items
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ hostname, conditions }) => conditions.ready && (pod === undefined || hostname === pod))
    .flatMap(({ addresses }) => addresses);
}

async function answer(question) {
  const labels = [];
  let at = 12;
  for (; question[at] > 0; at += question[at] + 1)
    labels.push(question.toString('ascii', at + 1, at + 1 + question[at]));
  const known = await addressesOf(labels.join('.').toLowerCase());
  const told = question.readUInt16BE(at + 1) === 1 ? known : [];
  const head = [question[0], question[1], 0x85, known.length === 0 ? 0x83 : 0x80, 0, 1, 0, told.length, 0, 0, 0, 0];
  const records = told.flatMap((address) => [
    0xc0,
    12,
    0,
    1,
    0,
    1,
    0,
    0,
    0,
    1,
    0,
    4,
    ...address.split('.').map(Number),
  ]);
  return Buffer.from([...head, ...question.subarray(12, at + 5), ...records]);
}

const socket = createSocket('udp4', (question, { port, address }) => {
  answer(question).then((bytes) => socket.send(bytes, port, address), console.error);
});
socket.bind(53, host);
