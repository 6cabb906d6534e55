# Three members on one machine, and a gateway for the applications.
# Build the image first (docs/operating/containers.md), then:
#   export CLUSTER_SECRET=$(openssl rand -hex 32) REDISCLI_AUTH=$(openssl rand -hex 16)
#   docker compose -f deploy/container/compose.recommended.yaml up --wait
name: cartwheel-recommended

x-settings: &settings
  CARTWHEEL_CLUSTER_SEEDS: node-1:16379,node-2:16379,node-3:16379
  CARTWHEEL_CLUSTER_SECRET: ${CLUSTER_SECRET:?set it to a secret for the nodes}
  CARTWHEEL_REQUIREPASS: ${REDISCLI_AUTH:?set it to a password for clients}
  # These two and the consistency below are defaults, but not for volumes from before 1.8.0.
  CARTWHEEL_RESP_PUBSUB_SCOPE: cluster
  CARTWHEEL_RESP_CLIENT_LIST_SCOPE: cluster
  # For redis-cli and cartwheel doctor inside the containers.
  REDISCLI_AUTH: ${REDISCLI_AUTH:-}

x-container: &container
  image: cartwheel
  # The image is built here; a registry may have another of this name.
  pull_policy: never
  ulimits:
    nofile: 65536
  read_only: true
  # Netty loads its native library from there.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-member: &member
  <<: *container
  environment:
    <<: *settings
    CARTWHEEL_PEER_BIND: 0.0.0.0
    CARTWHEEL_KEYSPACES_DEFAULT_CONSISTENCY: transactional
  mem_limit: 1g
  stop_grace_period: 15m

services:
  node-1:
    <<: *member
    hostname: node-1
    ports: ["127.0.0.1:9001:8379"]
    volumes: ["node-1:/var/lib/cartwheel"]
  node-2:
    <<: *member
    hostname: node-2
    ports: ["127.0.0.1:9002:8379"]
    volumes: ["node-2:/var/lib/cartwheel"]
  node-3:
    <<: *member
    hostname: node-3
    ports: ["127.0.0.1:9003:8379"]
    volumes: ["node-3:/var/lib/cartwheel"]
  gateway:
    <<: *container
    hostname: gateway
    command: [gateway]
    environment: *settings
    mem_limit: 512m
    ports: ["127.0.0.1:6379:6379"]
    volumes: ["./gateway.conf:/etc/cartwheel/gateway.conf:ro"]
    # Only started, not healthy: the gateway must also come up while a member is down.
    depends_on: [node-1, node-2, node-3]
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:8379/health/ready"]
      interval: 5s
      start_period: 60s

volumes:
  node-1:
  node-2:
  node-3:
