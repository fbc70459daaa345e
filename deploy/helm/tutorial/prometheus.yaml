# The Prometheus of docs/kubernetes/tutorial.md. It scrapes every server, evaluates the chart's alerts, and keeps no data.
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
        dns_sd_configs: [{ names: [vault-internal.vault.svc], type: A, port: 8210, refresh_interval: 10s }]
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
