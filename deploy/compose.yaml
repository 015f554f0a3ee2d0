# Three nodes on one machine: docker compose -f deploy/compose.yaml up --build
# Clients on this machine use localhost:9092,localhost:9192,localhost:9292. For clients elsewhere, set CHRONIK_HOST to this
# machine's name and CHRONIK_PUBLISH to 0.0.0.0.
# The console is at http://localhost:11092.
x-node: &node
  image: chronik
  # Only node1 builds the image: builds of the same name at the same time can collide.
  pull_policy: never
  # Docker restarts whatever the exit code; after code 1, which only a change of configuration or data helps, it tries at most once a minute.
  restart: unless-stopped
  # Handing over leadership takes up to 5 s (controlled.shutdown.timeout.ms); then what is in flight is finished.
  stop_grace_period: 30s
  ulimits:
    nofile: 65536
  healthcheck:
    test:
      [
        "CMD",
        "node",
        "-e",
        "fetch(`http://localhost:$${1000 + Number(process.env.CHRONIK_KAFKA_PORT)}/health/ready`).then((answer) => process.exit(answer.ok ? 0 : 1), () => process.exit(1))",
      ]
    interval: 10s
    timeout: 3s
    start_period: 10s

x-environment: &environment
  CHRONIK_CLUSTER_ENABLED: "true"
  CHRONIK_CLUSTER_PEERS: node1:9092:9093,node2:9192:9193,node3:9292:9293
  CHRONIK_ADVERTISED_ADDR: ${CHRONIK_HOST:-localhost}
  # A write with acks=all is answered when two nodes have it on disk, and refused while there is only one.
  CHRONIK_MIN_INSYNC_REPLICAS: "2"
  # The console is published on this machine only, so its browsers may make changes.
  CHRONIK_CONSOLE_CHANGES: all

services:
  node1:
    <<: *node
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    pull_policy: build
    environment:
      <<: *environment
      CHRONIK_NODE_ID: "1"
      CHRONIK_KAFKA_PORT: "9092"
    ports:
      [
        "${CHRONIK_PUBLISH:-127.0.0.1}:9092:9092",
        "127.0.0.1:9093:9093",
        "127.0.0.1:10092:10092",
        "127.0.0.1:11092:11092",
      ]
    volumes: ["node1:/data"]
  node2:
    <<: *node
    environment:
      <<: *environment
      CHRONIK_NODE_ID: "2"
      CHRONIK_KAFKA_PORT: "9192"
    ports:
      [
        "${CHRONIK_PUBLISH:-127.0.0.1}:9192:9192",
        "127.0.0.1:9193:9193",
        "127.0.0.1:10192:10192",
        "127.0.0.1:11192:11192",
      ]
    volumes: ["node2:/data"]
  node3:
    <<: *node
    environment:
      <<: *environment
      CHRONIK_NODE_ID: "3"
      CHRONIK_KAFKA_PORT: "9292"
    ports:
      [
        "${CHRONIK_PUBLISH:-127.0.0.1}:9292:9292",
        "127.0.0.1:9293:9293",
        "127.0.0.1:10292:10292",
        "127.0.0.1:11292:11292",
      ]
    volumes: ["node3:/data"]

volumes:
  node1:
  node2:
  node3:
