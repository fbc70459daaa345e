# `vault-internal` gives each pod a DNS name, ready or not, for cluster traffic. `vault` selects any ready node,
# `vault-active` the leader, and `vault-standby` the others, by pod label.
apiVersion: v1
kind: Service
metadata:
  name: vault-internal
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    vault-internal: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    component: server
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
    - { name: https-internal, port: 8201, targetPort: 8201 }
    - { name: https-peers, port: 8202, targetPort: 8202 }
---
apiVersion: v1
kind: Service
metadata:
  name: vault
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
spec:
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    component: server
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
---
apiVersion: v1
kind: Service
metadata:
  name: vault-active
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    vault-active: "true"
spec:
  # A terminating leader must stay an endpoint until its successor has the label.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    component: server
    vault-active: "true"
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
---
apiVersion: v1
kind: Service
metadata:
  name: vault-standby
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
spec:
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
    component: server
    vault-active: "false"
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
