# The application of docs/kubernetes/tutorial.md. The injector adds an agent that writes /vault/secrets/db.
apiVersion: v1
kind: ServiceAccount
metadata: { name: web, namespace: default }
---
apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: default
  annotations:
    vault.hashicorp.com/agent-inject: "true"
    vault.hashicorp.com/role: web
    vault.hashicorp.com/agent-inject-secret-db: secret/data/web/db
    vault.hashicorp.com/agent-inject-template-db: |
      {{ with secret "secret/data/web/db" }}password={{ .Data.data.password }}{{ end }}
spec:
  serviceAccountName: web
  containers:
    - { name: web, image: busybox, imagePullPolicy: IfNotPresent, command: [sleep, infinity] }
