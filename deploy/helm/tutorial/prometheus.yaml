# The Prometheus of docs/kubernetes/tutorial.md. It scrapes the cluster and its peer, evaluates the chart's alerts,
# and keeps no data.
apiVersion: v1
kind: ConfigMap
metadata: { name: prometheus, namespace: vault }
data:
  prometheus.yml: |
    global: { scrape_interval: 10s, evaluation_interval: 10s }
    rule_files: [alerts.yml]
    scrape_configs:
      - job_name: coffer
        scheme: https
        tls_config: { ca_file: ca.crt, server_name: vault-internal }
        static_configs:
          - targets: [vault-0.vault-internal:8210, vault-1.vault-internal:8210, vault-2.vault-internal:8210]
        relabel_configs: &pod
          - { source_labels: [__address__], regex: '([^.]+).*', target_label: instance }
      # The alerts tell clusters apart by their jobs.
      - job_name: coffer-peer
        scheme: https
        tls_config: { ca_file: peer-ca.crt, server_name: peer-internal }
        static_configs: [{ targets: [peer-0.peer-internal:8210] }]
        relabel_configs: *pod
---
apiVersion: v1
kind: Pod
metadata: { name: prometheus, namespace: vault }
spec:
  automountServiceAccountToken: false
  securityContext: { runAsNonRoot: true, runAsUser: 65534, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: prometheus
      image: prom/prometheus:v3.5.0
      command: [/bin/prometheus, --config.file=/config/prometheus.yml, --storage.tsdb.path=/data]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      resources:
        requests: { cpu: 50m, memory: 128Mi }
      volumeMounts:
        - { name: config, mountPath: /config }
        - { name: data, mountPath: /data }
  volumes:
    - { name: data, emptyDir: {} }
    - name: config
      projected:
        sources:
          - configMap: { name: prometheus }
          - configMap: { name: vault-alerts }
          - secret: { name: vault-tls, items: [{ key: ca.crt, path: ca.crt }] }
          - secret: { name: peer-tls, items: [{ key: ca.crt, path: peer-ca.crt }] }
