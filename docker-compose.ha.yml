# Three nodes, a peer that unseals them, a load balancer and Prometheus. Only the Coffer image must be built:
#
#   npm ci && deploy/docker/build                                        # the image coffer:latest
#   docker compose -f docker-compose.ha.yml up -d
#   docker compose -f docker-compose.ha.yml exec node1 vault operator init
#
# To have the cluster initialize itself instead, add `-f docker-compose.init.yml`.
#
# The nodes join each other and auto-unseal with the peer's transit engine. The API is at https://127.0.0.1:8200, with
# its certificate at /vault/tls/tls.pem on any node. Prometheus is at http://127.0.0.1:9090.

x-node: &node
  image: ${COFFER_IMAGE:-coffer:latest}
  command: [server]
  restart: unless-stopped
  user: &user "100:1000"
  read_only: true
  # The image declares the last two as volumes. If they were not mounted, each `up` would leave two anonymous volumes.
  tmpfs: &tmpfs [/tmp, "/home/vault:uid=100,mode=0700", /vault/logs, /vault/file]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s
  environment: &environment
    VAULT_ADDR: https://127.0.0.1:8200
    VAULT_CACERT: /vault/tls/tls.pem
  depends_on:
    prepare-peer:
      condition: service_completed_successfully
  healthcheck:
    # A sealed or uninitialized node also counts as healthy: it is waiting for an operator.
    test:
      - CMD
      - busybox
      - wget
      - -qO/dev/null
      - --no-check-certificate
      - https://127.0.0.1:8200/v1/sys/health?standbyok=true&perfstandbyok=true&haunhealthycode=200&sealedcode=200&uninitcode=200
    interval: 5s
    timeout: 4s
    retries: 6
    start_period: 30s

services:
  # Each run also renews the certificate.
  secrets:
    image: ${COFFER_IMAGE:-coffer:latest}
    entrypoint: [node, --no-warnings, /opt/coffer/deploy/docker/make-secrets.ts]
    command: [/vault/tls, /vault/keys, localhost, peer, node1, node2, node3, load-balancer]
    volumes: ["tls:/vault/tls", "peer-keys:/vault/keys"]
    user: *user
    tmpfs: *tmpfs
    network_mode: none

  peer:
    <<: *node
    hostname: peer
    tmpfs: &scratch [/tmp, "/home/vault:uid=100,mode=0700"]
    volumes:
      - "tls:/vault/tls:ro"
      - "peer-keys:/vault/keys:ro"
      - "peer:/vault/data"
      - "peer-logs:/vault/logs"
      - "peer-files:/vault/file"
      - "./deploy/config/peer.hcl:/vault/config/node.hcl:ro"
    depends_on:
      secrets:
        condition: service_completed_successfully

  # Initializes the peer once and lets the nodes use one of its keys. The peer's recovery key and root token are stored
  # in the "peer-keys" volume, which is suitable only for evaluation.
  prepare-peer:
    <<: *node
    entrypoint: [/opt/coffer/deploy/docker/prepare-peer.sh]
    command: [cluster, /vault/tls/peer-password, /vault/keys/init.json]
    restart: "no"
    environment:
      <<: *environment
      VAULT_ADDR: https://peer:8200
    volumes: ["tls:/vault/tls:ro", "peer-keys:/vault/keys"]
    depends_on: [peer]
    healthcheck: { disable: true }

  node1:
    <<: *node
    hostname: node1
    tmpfs: *scratch
    volumes:
      - "tls:/vault/tls:ro"
      - "node1:/vault/data"
      - "node1-logs:/vault/logs"
      - "node1-files:/vault/file"
      - "./deploy/config/node1.hcl:/vault/config/node.hcl:ro"

  node2:
    <<: *node
    hostname: node2
    tmpfs: *scratch
    volumes:
      - "tls:/vault/tls:ro"
      - "node2:/vault/data"
      - "node2-logs:/vault/logs"
      - "node2-files:/vault/file"
      - "./deploy/config/node2.hcl:/vault/config/node.hcl:ro"

  node3:
    <<: *node
    hostname: node3
    tmpfs: *scratch
    volumes:
      - "tls:/vault/tls:ro"
      - "node3:/vault/data"
      - "node3-logs:/vault/logs"
      - "node3-files:/vault/file"
      - "./deploy/config/node3.hcl:/vault/config/node.hcl:ro"

  load-balancer:
    image: ${LOAD_BALANCER_IMAGE:-haproxy:2.8}
    restart: unless-stopped
    ports: ["${COFFER_PORT:-127.0.0.1:8200}:8200"]
    volumes: ["./deploy/docker/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    # Makes `up -d` return once the nodes can be initialized.
    depends_on:
      node1: &healthy { condition: service_healthy }
      node2: *healthy
      node3: *healthy

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.53.0}
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    restart: unless-stopped
    ports: ["${PROMETHEUS_PORT:-127.0.0.1:9090}:9090"]
    volumes:
      - "tls:/vault/tls:ro"
      - "prometheus:/prometheus"
      - "./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro"
      - "./docs/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro"
    depends_on: [peer, node1, node2, node3]

volumes:
  tls:
  peer-keys:
  peer:
  peer-logs:
  peer-files:
  node1:
  node1-logs:
  node1-files:
  node2:
  node2-logs:
  node2-files:
  node3:
  node3-logs:
  node3-files:
  prometheus:
