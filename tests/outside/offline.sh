#!/bin/sh
# offline.sh HOSTS with|without COMMAND...: see offline.ts. It starts as root of new user, network and mount namespaces.
set -e
hosts=$1 namespaces=$2
shift 2
# The settings below must never be those of the machine.
if grep -q ' 4294967295$' /proc/self/uid_map; then exit 1; fi
ip() { PATH=$PATH:/usr/sbin:/sbin command ip "$@"; }
ip link set lo up
ip address add 192.0.2.1/32 dev lo
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
mount --bind "$hosts" /etc/hosts
[ "$namespaces" = with ] || echo 0 >/proc/sys/user/max_net_namespaces
exec unshare --map-user=65534 --map-group=65534 "$@"
