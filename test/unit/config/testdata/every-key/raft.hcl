cluster_name                         = "payments"
ui                                   = true
request_threads                      = 2
pid_file                             = "/run/coffer.pid"
snapshot_folder                      = "/var/backups/coffer"
snapshot_schedule "offsite" {
  storage_type      = "google-gcs"
  google_gcs_bucket = "backups"
}
kmip_namespace_ports = ["5696", "5700-5799"]
stale_reads                          = "10m"
stale_reads_without_quorum           = true
plugin_directory                     = "/usr/lib/coffer/plugins"
plugin_user                          = "61000-61009"
plugin_file_uid                      = 1001
plugin_file_permissions              = "0750"
enable_response_header_hostname      = true
introspection_endpoint               = true
pause_background_work                = true
enable_response_header_raft_node_id  = true
enable_unauthenticated_access        = ["rekey"]
unsafe_allow_api_audit_creation      = true
allow_audit_log_prefixing            = true
disable_standby_reads                = true
disable_performance_standby          = true
api_addr                             = "https://node1:8200"
cluster_addr                         = "https://node1:8201"
forwarding_addr                      = "https://node1:8202"
disable_clustering                   = false
default_lease_ttl                    = "1h"
max_lease_ttl                        = "2h"
default_max_request_duration         = "60s"
log_level                            = "debug"
log_format                           = "json"
log_file                             = "/var/log/coffer.log"
log_rotate_bytes                     = 1000000
log_rotate_duration                  = "12h"
log_rotate_max_files                 = 3
log_requests_level                   = "info"

listener "tcp" {
  address                                       = "10.0.0.7:8200"
  cluster_address                               = "10.0.0.7:8201"
  forwarding_address                            = "10.0.0.7:8202"
  redact_addresses                              = true
  redact_cluster_name                           = true
  redact_version                                = true
  tls_disable                                   = false
  tls_cert_file                                 = "/tls/node.crt"
  tls_key_file                                  = "/tls/node.key"
  tls_key_passphrase_file                       = "/tls/passphrase"
  tls_min_version                               = "tls12"
  tls_max_version                               = "tls13"
  tls_cipher_suites                             = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
  tls_key_exchange_preferences                  = "X25519"
  tls_client_ca_file                            = "/tls/clients.crt"
  tls_require_and_verify_client_cert            = true
  tls_disable_client_certs                      = false
  tls_auto_reload                               = true
  tls_auto_reload_interval                      = "10m"
  max_request_size                              = 1000000
  max_request_duration                          = "30s"
  max_request_json_memory                       = 1000000
  max_request_json_strings                      = 1000
  max_json_depth                                = 20
  max_json_string_value_length                  = 100000
  max_json_object_entry_count                   = 1000
  max_json_array_element_count                  = 1000
  max_json_token                                = 10000
  http_idle_timeout                             = "1m"
  http_read_header_timeout                      = "5s"
  http_read_timeout                             = "20s"
  http_write_timeout                            = "1m"
  x_forwarded_for_authorized_addrs              = "10.0.0.0/8"
  x_forwarded_for_hop_skips                     = 1
  x_forwarded_for_reject_not_present            = false
  x_forwarded_for_reject_not_authorized         = false
  x_forwarded_for_client_cert_header            = "X-Client-Cert"
  x_forwarded_for_client_cert_header_decoders   = "PEM"
  x_forwarded_for_client_cert_keep_not_forwarded = true
  x_forwarded_for_client_cert_keep_unauthorized = true
  overload_as_503                               = true
  disable_unauthed_rekey_endpoints              = false
  disable_unauthed_generate_root_endpoints      = false
  custom_response_headers { "200" = { "X-Answered" = ["yes"] } }
  inflight_requests_logging { unauthenticated_in_flight_requests_access = true }
  telemetry {
    unauthenticated_metrics_access = true
    disallow_metrics               = false
    metrics_only                   = true
    metrics_path                   = "/metrics"
  }
}

storage "raft" {
  path                         = "/var/lib/coffer"
  node_id                      = "node1"
  site                         = "north"
  autopilot_redundancy_zone    = "north-a"
  host                         = "rack4"
  retry_join_as_non_voter      = true
  max_entry_size               = 2000000
  disk_reserve                 = "64MiB"
  autopilot_update_interval    = "3s"
  node_certificate_lifetime    = "100h"
  retry_join {
    leader_api_addr         = "https://node2:8200"
    leader_tls_servername   = "node2"
    leader_ca_cert_file     = "/tls/ca.crt"
    leader_client_cert_file = "/tls/node.crt"
    leader_client_key_file  = "/tls/node.key"
  }
  retry_join {
    auto_join          = "provider=k8s"
    auto_join_scheme   = "http"
    auto_join_port     = 8300
  }
}

seal "transit" {
  address         = "https://peer:8200"
  token           = "t"
  key_name        = "unseal"
  mount_path      = "keys/"
  namespace       = "ns1"
  disable_renewal = true
  tls_ca_cert     = "/tls/ca.crt"
  tls_ca_path     = "/tls/ca"
  tls_client_cert = "/tls/node.crt"
  tls_client_key  = "/tls/node.key"
  tls_server_name = "peer"
  tls_skip_verify = false
  disabled        = false
}

telemetry {
  prometheus_retention_time          = "1h"
  enable_hostname_label              = true
  metrics_prefix                     = "coffer"
  vault_units                        = true
  usage_gauge_period                 = "5m"
  maximum_gauge_cardinality          = 100
  lease_metrics_epsilon              = "2h"
  num_lease_metrics_buckets          = 10
  add_lease_metrics_namespace_labels = true
  filter_default                     = false
  prefix_filter                      = ["+vault.token"]
}

service_registration "kubernetes" {
  namespace = "vault"
  pod_name  = "vault-0"
  stateful_set = "vault"
}

user_lockout "all" {
  type                  = "all"
  lockout_threshold     = 3
  lockout_duration      = "5m"
  lockout_counter_reset = "6m"
  disable_lockout       = true
}

audit "file" "all" {
  description = "everything"
  local       = true
  options { file_path = "/var/log/audit.log" }
}

audit {
  type    = "file"
  path    = "second"
  options = { file_path = "/var/log/second.log" }
}
