# Four validators of CometBFT with its example application.
# Install: go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.27
target:
  name: cometbft
  nodes: 4
  byzantine: true
  prepare:
    - [cometbft, testnet, --v, "4", --o, "{cluster}"]
  initialize:
    - [cp, -r, "{cluster}/node{index}/.", "{data}"]
    # The example application halts on two pieces of evidence against one validator in a block, and on evidence against one without power.
    - [
        sed,
        -i,
        -e,
        's/"max_bytes": "1048576"/"max_bytes": "600"/',
        -e,
        's/"power": "1"/"power": "1000"/',
        "{data}/config/genesis.json",
      ]
  id: cometbft show-node-id --home {data}
  peer: "{id}@{address:p2p}"
  start: >-
    cometbft start --home {data} --proxy_app persistent_kvstore
    --rpc.laddr tcp://{address} --p2p.laddr tcp://{address:p2p} --p2p.persistent_peers {peers} --p2p.pex=false
  # Without these files a node makes new keys when it starts.
  newIdentity: rm {data}/config/node_key.json {data}/config/priv_validator_key.json
  env:
    CMT_CONSENSUS_TIMEOUT_PROPOSE: 1s
    CMT_CONSENSUS_TIMEOUT_PREVOTE: 300ms
    CMT_CONSENSUS_TIMEOUT_PRECOMMIT: 300ms
    CMT_CONSENSUS_TIMEOUT_COMMIT: 300ms
    CMT_CONSENSUS_PEER_GOSSIP_SLEEP_DURATION: 50ms
    CMT_P2P_FLUSH_THROTTLE_TIMEOUT: 10ms
    CMT_P2P_PERSISTENT_PEERS_MAX_DIAL_PERIOD: 1s

  write: GET /broadcast_tx_commit?tx="{key}={value}"
  # A node answers a query from its own state.
  read: GET /abci_query?data="{key}"
  nothing: does not exist
  chain:
    block: GET /block?height={height}
    digestAt: result.block_id.hash
    accusedAt: result.block.evidence.evidence.*.value.vote_a.validator_address
    signersAt: result.block.last_commit.signatures.*.validator_address
    signer: GET /status
    signerAt: result.validator_info.address

  rate: 10
  timeout: 5s
  promises: { consistency: eventual, failover: 6s, within: 30s }
