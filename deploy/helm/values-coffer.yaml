# Runs Coffer with Vault's Helm chart, or with OpenBao's, which also reads `registry`:
#   helm install vault hashicorp/vault --namespace vault --create-namespace --values deploy/helm/values-coffer.yaml
# Continue with docs/kubernetes/overview.md. Add your own values with a second --values.
server:
  image: &coffer
    registry: docker.io
    repository: coffer
    tag: 0.8.0
  # Replaces an exec probe every 5 s, which uses 3% of a core and times out on a busy node.
  readinessProbe:
    path: /v1/sys/health?standbyok=true&perfstandbyok=true
  # Otherwise agents connected to a restarted server stay on it until it is unsealed.
  service:
    publishNotReadyAddresses: false
  # The charts' preStop hook takes 5 s. With their default of 10 s, a server on a busy node is killed before it
  # transfers leadership.
  terminationGracePeriodSeconds: 60
  # For networkPolicy.enabled: servers forward requests and snapshots on port 8202, which the charts leave closed.
  networkPolicy:
    ingress:
      - from:
          - namespaceSelector: {}
        ports:
          - { port: 8200, protocol: TCP }
          - { port: 8201, protocol: TCP }
          - { port: 8202, protocol: TCP }
injector:
  image: *coffer
  agentImage: *coffer
