# The operator that syncs secrets into Kubernetes Secrets: see docs/kubernetes/secrets-operator.md. Apply resources.yaml
# first, unless another operator installed these CRDs. Do not run both operators at once.
apiVersion: v1
kind: Namespace
metadata:
  name: vault-operator
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: vault-secrets-operator, namespace: vault-operator }
---
# To limit the operator to some namespaces, replace the ClusterRoleBinding with a RoleBinding in each and list them in
# OPERATOR_NAMESPACES.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: vault-secrets-operator }
rules:
  - apiGroups: [secrets.hashicorp.com]
    resources: [vaultauthglobals, secrettransformations]
    verbs: [get, list, watch]
  - apiGroups: [secrets.hashicorp.com]
    resources: [vaultconnections, vaultauths, vaultstaticsecrets, vaultdynamicsecrets, vaultpkisecrets]
    verbs: [get, list, watch, patch]
  - apiGroups: [secrets.hashicorp.com]
    resources:
      [vaultconnections/status, vaultauths/status, vaultstaticsecrets/status, vaultdynamicsecrets/status, vaultpkisecrets/status]
    verbs: [patch]
  # Some API servers require permission to update the owner's finalizers before it can be set as a Secret's owner.
  - apiGroups: [secrets.hashicorp.com, external-secrets.io, kubernetes-client.io]
    resources:
      [vaultstaticsecrets/finalizers, vaultdynamicsecrets/finalizers, vaultpkisecrets/finalizers, externalsecrets/finalizers]
    verbs: [update]
  - apiGroups: [external-secrets.io]
    resources: [secretstores, clustersecretstores, clusterexternalsecrets]
    verbs: [get, list, watch, patch]
  - apiGroups: [external-secrets.io]
    resources: [secretstores/status, clustersecretstores/status, clusterexternalsecrets/status]
    verbs: [patch]
  - apiGroups: [generators.external-secrets.io]
    resources: [vaultdynamicsecrets, clustergenerators]
    verbs: [get]
  - apiGroups: [generators.external-secrets.io]
    resources: [generatorstates]
    verbs: [get, list, watch, patch]
  - apiGroups: [external-secrets.io, kubernetes-client.io]
    resources: [externalsecrets, pushsecrets]
    verbs: [get, list, watch, patch]
  - apiGroups: [external-secrets.io, kubernetes-client.io]
    resources: [externalsecrets/status, pushsecrets/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
  # Namespace labels and annotations determine which secrets can be requested there.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
  # Service account annotations name their cloud roles.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  # The operator logs in as the service accounts that the resources name.
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    verbs: [create]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, daemonsets]
    verbs: [patch]
  - apiGroups: [argoproj.io]
    resources: [rollouts]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: vault-secrets-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: vault-secrets-operator }
subjects:
  - { kind: ServiceAccount, name: vault-secrets-operator, namespace: vault-operator }
---
# Replicas elect a leader with a Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: vault-secrets-operator, namespace: vault-operator }
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: vault-secrets-operator, namespace: vault-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: vault-secrets-operator }
subjects:
  - { kind: ServiceAccount, name: vault-secrets-operator, namespace: vault-operator }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vault-secrets-operator
  namespace: vault-operator
  labels: { app.kubernetes.io/name: vault-secrets-operator }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: vault-secrets-operator }
  template:
    metadata:
      labels: { app.kubernetes.io/name: vault-secrets-operator }
    spec:
      serviceAccountName: vault-secrets-operator
      securityContext:
        runAsNonRoot: true
        runAsUser: 100
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: operator
          image: coffer:0.8.0
          command: [coffer, secrets-operator]
          env:
            # Default server for resources that specify none.
            - { name: VAULT_ADDR, value: "https://vault.vault.svc:8200" }
            # kubectl -n vault-operator create secret generic vault-ca --from-file=ca.crt
            - name: VAULT_CACERT_BYTES
              valueFrom: { secretKeyRef: { name: vault-ca, key: ca.crt, optional: true } }
            # Comma-separated. If empty, all namespaces.
            - { name: OPERATOR_NAMESPACES, value: "" }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 20m, memory: 96Mi }
            limits: { memory: 256Mi }
          # Do not restart the pod just because its node is busy.
          startupProbe:
            httpGet: { port: 8081, path: /health/live }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 24
          livenessProbe:
            httpGet: { port: 8081, path: /health/live }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { port: 8081, path: /health/ready }
            periodSeconds: 5
            timeoutSeconds: 5
