# The peer: a small cluster whose transit engine unseals the `vault` pods. It holds one key and no secrets. Its
# namespace needs three Secrets: `vault-tls`, `vault-peer-seal` with 32 random bytes in `unseal.key`, and the same
# `vault-seal` as the pods. See docs/operate/deploying.md for the certificate names and the one-time setup after its
# first start. Preferably run it in a different Kubernetes cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: vault-peer-config
  namespace: vault-peer
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
data:
  coffer.hcl: |
    cluster_name = "vault-peer"

    snapshot_folder = "/vault/snapshots"

    audit "file" "stdout" {
      options { file_path = "stdout" }
    }

    storage "raft" {
      path = "/vault/data"

      retry_join {
        leader_api_addr       = "https://vault-peer-0.vault-peer-internal:8200"
        leader_tls_servername = "vault-peer-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
      retry_join {
        leader_api_addr       = "https://vault-peer-1.vault-peer-internal:8200"
        leader_tls_servername = "vault-peer-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
      retry_join {
        leader_api_addr       = "https://vault-peer-2.vault-peer-internal:8200"
        leader_tls_servername = "vault-peer-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
    }

    listener "tcp" {
      address       = "[::]:8200"
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
    }

    # Serves only metrics, without authentication. network-policies.yaml restricts it to Prometheus.
    listener "tcp" {
      address       = "[::]:8210"
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"

      telemetry {
        unauthenticated_metrics_access = true
        metrics_only                   = true
        metrics_path                   = "/metrics"
      }
    }

    # The servers' password is random. With a lockout, anyone could keep them sealed.
    user_lockout "userpass" {
      disable_lockout = true
    }

    seal "static" {
      current_key_id = "kubernetes-1"
      current_key    = "file:///vault/keys/unseal.key"
    }
---
apiVersion: v1
kind: Service
metadata:
  name: vault-peer-internal
  namespace: vault-peer
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
    - { name: https-internal, port: 8201, targetPort: 8201 }
    - { name: https-peers, port: 8202, targetPort: 8202 }
---
apiVersion: v1
kind: Service
metadata:
  name: vault-peer
  namespace: vault-peer
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
spec:
  selector:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
  ports:
    - { name: https, port: 8200, targetPort: 8200 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vault-peer
  namespace: vault-peer
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault-peer
spec:
  serviceName: vault-peer-internal
  replicas: 3
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault-peer
  template:
    metadata:
      labels: *labels
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/scheme: https
        prometheus.io/port: "8210"
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 100
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: *labels
      containers:
        - name: vault
          image: coffer:0.8.0
          imagePullPolicy: IfNotPresent
          args: [server]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: VAULT_RAFT_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: VAULT_API_ADDR
              value: https://$(VAULT_RAFT_NODE_ID).vault-peer-internal:8200
            - name: VAULT_CLUSTER_ADDR
              value: https://$(VAULT_RAFT_NODE_ID).vault-peer-internal:8201
            # For running the CLI inside the pod.
            - name: VAULT_ADDR
              value: https://127.0.0.1:8200
            - name: VAULT_CACERT
              value: /vault/tls/ca.crt
            - name: VAULT_TLS_SERVER_NAME
              value: vault-peer-internal
          ports:
            - { name: https, containerPort: 8200 }
            - { name: https-internal, containerPort: 8201 }
            - { name: https-peers, containerPort: 8202 }
            - { name: https-metrics, containerPort: 8210 }
          startupProbe:
            httpGet: { scheme: HTTPS, port: https, path: &alive "/v1/sys/health?standbyok=true&haunhealthycode=204&sealedcode=204&uninitcode=204&removedcode=204&drsecondarycode=204" }
            periodSeconds: 2
            # A node with a damaged state fetches another before it listens.
            failureThreshold: 900
          livenessProbe:
            httpGet: { scheme: HTTPS, port: https, path: *alive }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: "/v1/sys/health?standbyok=true&perfstandbyok=true" }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /vault/data }
            - { name: snapshots, mountPath: /vault/snapshots }
            - { name: config, mountPath: /vault/config, readOnly: true }
            - { name: tls, mountPath: /vault/tls, readOnly: true }
            - { name: keys, mountPath: /vault/keys, readOnly: true }
            - { name: seal, mountPath: /vault/seal, readOnly: true }
            - { name: home, mountPath: /home/vault }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: vault-peer-config }
        - name: tls
          secret: { secretName: vault-tls, defaultMode: 0440 }
        - name: keys
          secret: { secretName: vault-peer-seal, defaultMode: 0440 }
        - name: seal
          secret: { secretName: vault-seal, defaultMode: 0440 }
        - name: home
          emptyDir: {}
        - name: temporary
          emptyDir: {}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault-peer
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: snapshots
        labels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault-peer
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
