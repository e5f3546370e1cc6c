# Three members of etcd, each with another restart policy.
name: store
x-member: &member
  image: localhost/bed/etcd:1
  pull_policy: never
  volumes: [/data]
  ports: ["127.0.0.1::2379"]
  command:
    - sh
    - -c
    - >-
      exec etcd --name=$$HOSTNAME --data-dir=/data/etcd --enable-v2 --pre-vote --heartbeat-interval=50 --election-timeout=500 --logger=zap --log-level=error
      --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://$$HOSTNAME:2379
      --listen-peer-urls=http://0.0.0.0:2380 --initial-advertise-peer-urls=http://$$HOSTNAME:2380
      --initial-cluster=n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
services:
  n1: { <<: *member, hostname: n1, restart: "no", ports: ["127.0.0.1:23791:2379"] }
  n2: { <<: *member, hostname: n2, restart: always }
  n3: { <<: *member, hostname: n3, restart: unless-stopped, init: true }
