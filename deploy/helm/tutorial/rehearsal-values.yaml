# A copy of the tutorial's cluster, for "Rehearse a restore" in docs/kubernetes/storage.md.
# A second injector would send applications to the copy.
injector: { enabled: false }
server:
  ha: { replicas: 1 }
  seal:
    transit: { address: "https://peer.vault.svc:8200", secretName: peer-unseal }
  initialize: { enabled: true }
  # The snapshot's audit device may need this volume.
  auditStorage: { enabled: true }
  quorumGuard: { admissionPolicy: false }
