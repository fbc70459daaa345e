# The cluster of docs/kubernetes/tutorial.md.
server:
  # Lets clients in other namespaces follow redirects.
  ha: { apiAddr: "https://$(VAULT_K8S_POD_NAME).vault-internal.vault.svc:8200" }
  seal:
    transit: { address: "https://peer.vault.svc:8200", secretName: peer-unseal }
  # Lets the pods share a host. Remove it in production.
  spread: preferred
  initialize:
    enabled: true
    requests:
      - path: sys/policies/acl/web
        data: { policy: 'path "secret/data/web/*" { capabilities = ["read"] }' }
      - path: auth/kubernetes/role/web
        data: { bound_service_account_names: [web], bound_service_account_namespaces: [default], token_policies: [web] }
  test: { tokenSecret: chaos-token, deleteLeader: true }
serverTelemetry:
  alerts: { enabled: true }
