# The egress that the release `vault` needs in a namespace that denies it by default. Apply it before you install the
# chart, because the hook runs before Helm creates the release's objects. See docs/kubernetes/helm.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vault-egress
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: coffer, app.kubernetes.io/instance: vault }
  policyTypes: [Egress]
  egress:
    # DNS.
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    # The Kubernetes API. Policies see the port of its endpoints: kubectl get endpointslice kubernetes -n default
    - ports: [{ port: 443, protocol: TCP }, { port: 6443, protocol: TCP }]
    # The servers of this release, and of a peer in the same namespace: API, Raft and request forwarding.
    - to:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: coffer, component: server }
      ports: [{ port: 8200, protocol: TCP }, { port: 8201, protocol: TCP }, { port: 8202, protocol: TCP }]
