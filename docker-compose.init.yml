# Makes the cluster of docker-compose.ha.yml initialize itself (docs/operate/deploying.md#docker-compose):
#
#   docker compose -f docker-compose.ha.yml -f docker-compose.init.yml up -d

x-node: &node
  volumes: ["./deploy/config/initialize.hcl:/vault/config/initialize.hcl:ro"]
  healthcheck:
    # Unhealthy until self-initialization has finished, so that `up -d` waits for it.
    test:
      - CMD
      - busybox
      - wget
      - -qO/dev/null
      - --no-check-certificate
      - https://127.0.0.1:8200/v1/sys/health?standbyok=true&perfstandbyok=true
    start_period: 2m

services:
  node1: *node
  node2: *node
  node3: *node
