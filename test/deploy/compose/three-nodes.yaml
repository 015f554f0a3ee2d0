# Three nodes for the image of Apache Kafka. Each has ports of its own, so that the check can run them in one network.
x-kafka: &kafka
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@node1:9093,2@node2:9193,3@node3:9293
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3

services:
  node1:
    image: chronik
    ports: ["29092:29092"]
    environment:
      <<: *kafka
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: INSIDE://:9092,CONTROLLER://:9093,OUTSIDE://:29092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://node1:9092,OUTSIDE://localhost:29092
  node2:
    image: chronik
    ports: ["39092:39092"]
    environment:
      <<: *kafka
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: INSIDE://:9192,CONTROLLER://:9193,OUTSIDE://:39092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://node2:9192,OUTSIDE://localhost:39092
  node3:
    image: chronik
    ports: ["49092:49092"]
    environment:
      <<: *kafka
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: INSIDE://:9292,CONTROLLER://:9293,OUTSIDE://:49092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://node3:9292,OUTSIDE://localhost:49092
