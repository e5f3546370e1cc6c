import type { EnvironmentName } from '@qflow/core';

/** Something to be tried in a throw-away user and network namespace, after those before it in the list. */
export interface Attempt {
  readonly what: string;
  readonly neededFor: readonly EnvironmentName[];
  readonly commands: readonly Command[];
  /** How to get what is missing: its program's package, and what else may help where the program is there. */
  readonly package: string;
  readonly kernel?: string;
}

export interface Command {
  readonly words: readonly [string, ...string[]];
  readonly input?: string;
}

const run = (...words: readonly [string, ...string[]]): Command => ({ words });
const nft = (line: string): Command => ({ words: ['nft', '-f', '-'], input: `${line}\n` });
const module = (name: string): string => `load the kernel module (modprobe ${name})`;

const forNamespaces: readonly EnvironmentName[] = ['namespaces'];

/** Everything that network faults are made of, each as the environment does it. */
export const attempts: readonly Attempt[] = [
  {
    what: 'pairs of virtual network devices',
    neededFor: forNamespaces,
    commands: [
      run('ip', 'link', 'add', 'port1', 'type', 'veth', 'peer', 'name', 'eth1'),
      run('ip', 'link', 'set', 'port1', 'up'),
      run('ip', 'addr', 'add', '10.77.0.1/24', 'dev', 'eth1'),
    ],
    package: 'iproute2',
    kernel: module('veth'),
  },
  {
    what: 'bridges',
    neededFor: forNamespaces,
    commands: [
      run('ip', 'link', 'add', 'bridge', 'type', 'bridge'),
      run('ip', 'link', 'set', 'port1', 'master', 'bridge'),
    ],
    package: 'iproute2',
    kernel: module('bridge'),
  },
  {
    what: 'packets dropped by nftables as they leave a device',
    neededFor: forNamespaces,
    commands: [
      nft(
        'add table netdev try; add chain netdev try leaving { type filter hook ingress devices = { port1 } priority 0 ; }; ' +
          'add counter netdev try dropped; add rule netdev try leaving iifname port1 ether daddr 02:51:46:00:00:02 counter name dropped drop',
      ),
    ],
    package: 'nftables',
    kernel: module('nf_tables'),
  },
  {
    what: 'packets led aside by nftables',
    neededFor: forNamespaces,
    commands: [nft('add rule netdev try leaving ether daddr 02:51:46:00:00:03 fwd to eth1')],
    package: 'nftables',
    kernel: module('nft_fwd_netdev'),
  },
  {
    what: 'connections reset by nftables',
    neededFor: forNamespaces,
    commands: [
      nft(
        'add table inet try; add chain inet try coming { type filter hook input priority 0 ; }; ' +
          'add rule inet try coming ip saddr 10.77.0.9 tcp flags & rst == 0 reject with tcp reset',
      ),
    ],
    package: 'nftables',
    kernel: module('nft_reject_inet'),
  },
  {
    what: 'addresses translated by nftables',
    neededFor: forNamespaces,
    commands: [
      nft(
        'add table ip try; add chain ip try coming { type nat hook prerouting priority dstnat ; }; ' +
          'add rule ip try coming iifname eth1 tcp dport 7000 dnat to 127.0.0.1:9; ' +
          'add chain ip try arriving { type nat hook input priority 100 ; }; ' +
          'add rule ip try arriving ip saddr 10.77.1.254 snat to 127.0.0.1',
      ),
    ],
    package: 'nftables',
    kernel: module('nft_chain_nat'),
  },
  {
    what: 'programs on the loopback device reached from the network',
    neededFor: forNamespaces,
    commands: [{ words: ['tee', '/proc/sys/net/ipv4/conf/all/route_localnet'], input: '1' }],
    package: 'coreutils',
    kernel: 'let /proc/sys be written to (a container needs it mounted read-write)',
  },
  {
    what: 'connections ended from outside',
    neededFor: forNamespaces,
    commands: [run('ss', '-K', '-t', '-n', 'dst', '10.77.0.9')],
    package: 'iproute2',
    kernel: 'use a kernel with CONFIG_INET_DIAG_DESTROY',
  },
  {
    what: 'bandwidth of each link (tc htb, u32)',
    neededFor: forNamespaces,
    commands: [
      run('tc', 'qdisc', 'add', 'dev', 'port1', 'root', 'handle', '1:', 'htb', 'default', '0'),
      run('tc', 'class', 'add', 'dev', 'port1', 'parent', '1:', 'classid', '1:2', 'htb', 'rate', '8mbit'),
      {
        words: ['tc', '-batch', '-'],
        input: 'filter add dev port1 parent 1: protocol ip prio 1 u32 match ip src 10.77.0.2/32 flowid 1:2\n',
      },
      run('tc', 'qdisc', 'del', 'dev', 'port1', 'root'),
    ],
    package: 'iproute2',
    kernel: module('sch_htb cls_u32'),
  },
  {
    what: 'a wire to the packet switch (vxlan)',
    neededFor: forNamespaces,
    commands: [
      run(
        'ip',
        'link',
        'add',
        'detour1',
        'type',
        'vxlan',
        'id',
        '1',
        'local',
        '10.77.0.1',
        'dstport',
        '4789',
        'nolearning',
        'noudpcsum',
      ),
      run('bridge', 'fdb', 'append', '00:00:00:00:00:00', 'dev', 'detour1', 'dst', '10.77.0.2', 'port', '9001'),
    ],
    package: 'iproute2',
    kernel: module('vxlan'),
  },
  {
    what: 'offloads of a device turned off',
    neededFor: forNamespaces,
    commands: [run('ethtool', '-K', 'eth1', 'tx', 'off', 'tso', 'off', 'gso', 'off', 'gro', 'off')],
    package: 'ethtool',
  },
  {
    what: 'bandwidth of a whole device (tc tbf)',
    neededFor: [],
    commands: [
      run('tc', 'qdisc', 'add', 'dev', 'eth1', 'root', 'tbf', 'rate', '10mbit', 'burst', '32k', 'latency', '50ms'),
      run('tc', 'qdisc', 'del', 'dev', 'eth1', 'root'),
    ],
    package: 'iproute2',
    kernel: module('sch_tbf'),
  },
  {
    what: 'delays by the kernel (tc netem)',
    neededFor: [],
    commands: [run('tc', 'qdisc', 'add', 'dev', 'eth1', 'root', 'netem', 'delay', '10ms')],
    package: 'iproute2',
    kernel: `${module('sch_netem')}; the packet switch does the same without it, from a seed`,
  },
  {
    what: 'limits of a running process (prlimit)',
    neededFor: [],
    commands: [run('prlimit', '--nofile=64:64', 'true')],
    package: 'util-linux',
  },
  {
    what: 'small file systems in memory (tmpfs)',
    neededFor: [],
    commands: [run('unshare', '--mount', '--', 'mount', '-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', '/mnt')],
    package: 'mount',
  },
];
