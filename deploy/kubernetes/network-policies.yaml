# Restricts connections to the pods, if the cluster enforces network policies. The API is open to all clients: list
# their namespaces here to restrict it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vault
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
spec:
  podSelector:
    matchLabels: &nodes
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: server
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { port: https }
    - from:
        - podSelector: { matchLabels: *nodes }
      ports:
        - { port: https-internal }
        - { port: https-peers }
    # Metrics are unauthenticated, so allow only Prometheus, in its usual namespace.
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { port: https-metrics }
---
# The peers serve only the nodes that they unseal, and Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vault-peer
  namespace: vault-peer
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
spec:
  podSelector:
    matchLabels: &peers
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault-peer
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: { matchLabels: *peers }
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: vault }
          podSelector:
            matchLabels:
              app.kubernetes.io/name: vault
              app.kubernetes.io/instance: vault
              component: server
      ports:
        - { port: https }
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { port: https-metrics }
