# The control, which must fail: it claims that a disk may be lost, and "add" pins content on one node only.
target:
  name: kubo-losing-a-disk
  nodes: 3
  env: { IPFS_PATH: "{data}", IPFS_TELEMETRY: "off" }
  initialize:
    # The profile "test" turns off bootstrap peers and discovery.
    - [ipfs, init, --profile=test, --empty-repo]
    - [ipfs, config, Addresses.API, "/ip4/{host}/tcp/{port}"]
    - [ipfs, config, --json, Addresses.Swarm, '["/ip4/{host}/tcp/{port:swarm}"]']
    - [ipfs, config, --json, Peering.Peers, "[{peers}]"]
  id: ipfs config Identity.PeerID
  peer: '{"ID": "{id}", "Addrs": ["/ip4/{host}/tcp/{port:swarm}"]}'
  start: ipfs daemon --routing=none
  mayLoseDisk: true

  content:
    put: { send: POST /api/v0/add, upload: file }
    get: POST /api/v0/cat?arg={put.Hash}

  promises: { within: 20s }
experiments: [distributed/ipfs-storage-reliability]
