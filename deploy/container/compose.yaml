# Three nodes on one machine, for development. Build the image first (docs/operating/containers.md), then:
#   export CLUSTER_SECRET=$(openssl rand -hex 32) REDISCLI_AUTH=$(openssl rand -hex 16)
#   docker compose -f deploy/container/compose.yaml up --wait
name: cartwheel

x-node: &node
  image: cartwheel
  # The image is built here; a registry may have another of this name.
  pull_policy: never
  environment:
    CARTWHEEL_CLUSTER_SEEDS: node-1:16379,node-2:16379,node-3:16379
    CARTWHEEL_CLUSTER_SECRET: ${CLUSTER_SECRET:?set it to a secret for the nodes}
    CARTWHEEL_PEER_BIND: 0.0.0.0
    CARTWHEEL_REQUIREPASS: ${REDISCLI_AUTH:?set it to a password for clients}
    # For redis-cli and cartwheel doctor inside the containers.
    REDISCLI_AUTH: ${REDISCLI_AUTH:-}
  mem_limit: 1g
  ulimits:
    nofile: 65536
  read_only: true
  # Netty loads its native library from there.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 15m

services:
  node-1:
    <<: *node
    hostname: node-1
    ports: ["127.0.0.1:7001:6379", "127.0.0.1:9001:8379"]
    volumes: ["node-1:/var/lib/cartwheel"]
  node-2:
    <<: *node
    hostname: node-2
    ports: ["127.0.0.1:7002:6379", "127.0.0.1:9002:8379"]
    volumes: ["node-2:/var/lib/cartwheel"]
  node-3:
    <<: *node
    hostname: node-3
    ports: ["127.0.0.1:7003:6379", "127.0.0.1:9003:8379"]
    volumes: ["node-3:/var/lib/cartwheel"]

volumes:
  node-1:
  node-2:
  node-3:
