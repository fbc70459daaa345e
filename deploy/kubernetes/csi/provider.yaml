# Coffer's provider for the Secrets Store CSI driver, which must already be installed: see docs/kubernetes/csi.md. Its
# socket is in a hostPath volume, which the "baseline" and "restricted" Pod Security Standards forbid.
apiVersion: v1
kind: Namespace
metadata:
  name: vault-csi
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: vault-csi-provider, namespace: vault-csi }
---
# HMAC key for file versions. The first provider creates it, and RBAC cannot restrict `create` to a name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: vault-csi-provider, namespace: vault-csi }
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [vault-csi-provider-hmac-key]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: vault-csi-provider, namespace: vault-csi }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: vault-csi-provider }
subjects:
  - { kind: ServiceAccount, name: vault-csi-provider, namespace: vault-csi }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: vault-csi-provider
  namespace: vault-csi
  labels: { app.kubernetes.io/name: vault-csi-provider }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: vault-csi-provider }
  template:
    metadata:
      labels: { app.kubernetes.io/name: vault-csi-provider }
    spec:
      serviceAccountName: vault-csi-provider
      tolerations: [{ operator: Exists }]
      containers:
        - name: provider
          image: coffer:0.8.0
          command: [coffer, csi]
          args: [-endpoint=/provider/vault.sock]
          env:
            - { name: VAULT_ADDR, value: "https://vault.vault.svc:8200" }
            # CA of the server's certificate: kubectl -n vault-csi create secret generic vault-ca --from-file=ca.crt
            - name: VAULT_CACERT_BYTES
              valueFrom: { secretKeyRef: { name: vault-ca, key: ca.crt, optional: true } }
          # The directory is owned by root.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          resources:
            requests: { cpu: 20m, memory: 64Mi }
            limits: { memory: 192Mi }
          # Do not restart the pod just because its node is busy.
          startupProbe:
            httpGet: { port: 8080, path: /health/live }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 24
          livenessProbe:
            httpGet: { port: 8080, path: /health/live }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { port: 8080, path: /health/ready }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: providers, mountPath: /provider }
            # Pod volumes, so that the provider can update files as soon as a secret changes, without waiting for the
            # driver.
            - { name: pods, mountPath: /var/lib/kubelet/pods, mountPropagation: HostToContainer }
      volumes:
        - name: providers
          hostPath: { path: /var/run/secrets-store-csi-providers, type: DirectoryOrCreate }
        - name: pods
          hostPath: { path: /var/lib/kubelet/pods, type: DirectoryOrCreate }
