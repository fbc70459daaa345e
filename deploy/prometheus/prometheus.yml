# Scrape every node: each reports only its own metrics.
global:
  scrape_interval: 5s
  scrape_timeout: 4s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: coffer
    scheme: https
    tls_config: { ca_file: /vault/tls/tls.pem }
    static_configs: [{ targets: [node1:8210, node2:8210, node3:8210] }]
  # The alerts tell clusters apart by their jobs.
  - job_name: coffer-peer
    scheme: https
    tls_config: { ca_file: /vault/tls/tls.pem }
    static_configs: [{ targets: [peer:8210] }]
