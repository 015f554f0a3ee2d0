# The server with its console, SQL and command line. Build from the root of the repository: docker build -f deploy/Dockerfile -t chronik .
FROM node:26-slim AS build
WORKDIR /build
COPY . .
# The engine for SQL and its catalogue are optional in the package, and a part of the image.
RUN npm ci --ignore-scripts --no-audit --no-fund && npm run build \
  && npm pkg set "dependencies.@duckdb/node-api=$(node -p "require('@duckdb/node-api/package.json').version")" \
  && for name in @electric-sql/pglite @electric-sql/pglite-prepopulatedfs; do \
    npm pkg set "dependencies.$name=$(node -p "require('./package.json').devDependencies['$name']")"; done \
  && npm pkg delete devDependencies peerDependencies peerDependenciesMeta \
  && npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM node:26-slim
# CHRONIK_CONTAINER: data is in /data, and the variables and volumes of Kafka's images work.
ENV NODE_ENV=production CHRONIK_CONTAINER=true
WORKDIR /opt/chronik
COPY --from=build /build/package.json ./
COPY --from=build /build/bin bin
COPY --from=build /build/bundle bundle
COPY --from=build /build/dist dist
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/tools/warm-compile-cache.mjs tools/
COPY deploy/entrypoint /usr/local/bin/chronik-entrypoint
COPY deploy/stand-in /usr/local/bin/chronik-stand-in
# A new volume gets the rights of its folder in the image, and the container may run as any user.
RUN ln -s /opt/chronik/bin/chronik-server /opt/chronik/bin/chronik /usr/local/bin/ \
  && install -d -o node -g node node_modules/.cache \
  && install -d -o node -g node -m 1777 /data /var/lib/kafka /var/lib/kafka/data /bitnami /bitnami/kafka /bitnami/kafka/data \
    /kafka /kafka/data /kafka/logs /var/lib/redpanda /var/lib/redpanda/data /tmp/kraft-combined-logs /tmp/kafka-logs
# The start scripts and tools that compose files and Testcontainers call, at their paths in Kafka's images.
# They are copies, because a file that is mounted over a link would replace its target.
RUN set -e; copy() { for path; do install -D /usr/local/bin/chronik-stand-in "$path"; done; }; \
  copy /etc/kafka/docker/run /etc/confluent/docker/run /usr/bin/start-kafka.sh /run.sh /entrypoint.sh; \
  for script in run setup entrypoint; do copy /opt/bitnami/scripts/kafka/$script.sh; done; \
  copy /usr/bin/nc /usr/local/bin/cub /usr/bin/rpk /usr/bin/redpanda; \
  for tool in kafka-topics kafka-broker-api-versions kafka-cluster; do \
    copy /usr/bin/$tool /usr/bin/$tool.sh /opt/kafka/bin/$tool.sh /opt/bitnami/kafka/bin/$tool.sh /kafka/bin/$tool.sh; \
  done
# Health checks give /dev/tcp and &> to sh. Dash would fail the first, and always pass the second.
RUN ln -sf bash /usr/bin/sh
USER node
# The compiled code is kept in the image, so that a container starts as fast the first time as later. Node keeps it for each user apart.
RUN node tools/warm-compile-cache.mjs
VOLUME /data
# Kafka clients; other nodes and the cluster commands; metrics and health; console, SQL, search and schema registry.
EXPOSE 9092 9093 10092 11092
# Node itself is process 1 and takes SIGTERM: it hands over leadership, syncs and exits.
ENTRYPOINT ["chronik-entrypoint"]
CMD ["standalone"]
