# Three nodes on three machines. Prerequisites: the image; a `vault-tls` Secret with `tls.crt`, `tls.key` and `ca.crt`,
# valid for `vault-internal`, `*.vault-internal` and every other name that clients use; and a `vault-seal` Secret with
# the `password` that the nodes use to log in to their peer. See docs/operate/deploying.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vault
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
spec:
  serviceName: vault-internal
  replicas: 3
  # Start pods in parallel, because nodes wait for each other.
  podManagementPolicy: Parallel
  # Update one pod at a time, once the previous one is unsealed. With the `shamir` seal, use OnDelete, because each new
  # pod waits for unseal keys.
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: vault
      app.kubernetes.io/instance: vault
      component: server
  template:
    metadata:
      labels: *labels
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/scheme: https
        prometheus.io/port: "8210"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: vault
      # Longer than the preStop hook, a leader's handover and the request drain together.
      terminationGracePeriodSeconds: 60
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
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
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
            - name: VAULT_K8S_POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: VAULT_K8S_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: VAULT_RAFT_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: VAULT_RAFT_HOST
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            # Kubernetes 1.35 and later copy the node's zone to the pod. Otherwise this is empty.
            - name: VAULT_RAFT_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: VAULT_API_ADDR
              value: https://$(VAULT_K8S_POD_NAME).vault-internal:8200
            - name: VAULT_CLUSTER_ADDR
              value: https://$(VAULT_K8S_POD_NAME).vault-internal:8201
            # A pod that cannot start with a changed configuration uses its saved one, and stays unready.
            - name: COFFER_SAVED_CONFIG
              value: /vault/data/saved-config
            - name: COFFER_SAVED_CONFIG_KEY_FILE
              value: /vault/tls/tls.key
            # For running the CLI inside the pod.
            - name: VAULT_ADDR
              value: https://127.0.0.1:8200
            - name: VAULT_CACERT
              value: /vault/tls/ca.crt
            - name: VAULT_TLS_SERVER_NAME
              value: vault-internal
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
          # Live in any state, so that a node waiting for unseal keys is not restarted.
          livenessProbe:
            httpGet: { scheme: HTTPS, port: https, path: *alive }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready once unsealed, when it can serve or forward requests.
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: "/v1/sys/health?standbyok=true&perfstandbyok=true" }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              # Wait until Services stop sending new connections here.
              exec: { command: [sleep, "5"] }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /vault/data }
            - { name: snapshots, mountPath: /vault/snapshots }
            - { name: config, mountPath: /vault/config, readOnly: true }
            - { name: tls, mountPath: /vault/tls, readOnly: true }
            - { name: seal, mountPath: /vault/seal, readOnly: true }
            - { name: home, mountPath: /home/vault }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: vault-config }
        - name: tls
          secret: { secretName: vault-tls, defaultMode: 0440 }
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
          app.kubernetes.io/instance: vault
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: snapshots
        labels:
          app.kubernetes.io/name: vault
          app.kubernetes.io/instance: vault
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
