"""Prints the adapter's view of each host among the arguments, as JSON. It opens no socket."""

import json
import sys

from qflow_chaos_adapter.network import hosts

for name in map(hosts.name_of, sys.argv[1:]):
    print(json.dumps([name, hosts.is_local(name), hosts.placeholder_of(name), hosts.routed_port(name, 443)]))
