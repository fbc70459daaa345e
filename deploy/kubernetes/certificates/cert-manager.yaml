# Certificates that cert-manager issues and renews. One CA covers nodes, peers and clients; its certificate is `ca.crt`
# in each `vault-tls` Secret. Add external host names to `vault-tls` in the `vault` namespace.
apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata:
  name: vault-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: vault-ca
  namespace: cert-manager
spec:
  isCA: true
  commonName: vault-ca
  secretName: vault-ca
  duration: 87600h
  # With the same key, clients still trust a renewed CA.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { kind: ClusterIssuer, name: vault-self-signed }
---
apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata:
  name: vault-ca
spec:
  ca: { secretName: vault-ca }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: vault-tls
  namespace: vault
spec:
  secretName: vault-tls
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  dnsNames:
    - vault-internal
    - "*.vault-internal"
    # curl and Python reject a wildcard before a single label.
    - vault-0.vault-internal
    - vault-1.vault-internal
    - vault-2.vault-internal
    - vault-3.vault-internal
    - vault-4.vault-internal
    - vault-5.vault-internal
    - vault-6.vault-internal
    - vault
    - vault.vault.svc
    - vault-active.vault.svc
    - vault-standby.vault.svc
  issuerRef: { kind: ClusterIssuer, name: vault-ca }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: vault-tls
  namespace: vault-peer
spec:
  secretName: vault-tls
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  dnsNames:
    - vault-peer-internal
    - "*.vault-peer-internal"
    - vault-peer-0.vault-peer-internal
    - vault-peer-1.vault-peer-internal
    - vault-peer-2.vault-peer-internal
    - vault-peer.vault-peer.svc
  issuerRef: { kind: ClusterIssuer, name: vault-ca }
