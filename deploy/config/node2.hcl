# Node 2 of 3 in docker-compose.ha.yml. The nodes differ only in their names.
cluster_name = "coffer"
api_addr     = "https://node2:8200"
cluster_addr = "https://node2:8201"
ui           = true

snapshot_folder = "/vault/file/snapshots"

audit "file" "file" {
  options {
    file_path        = "/vault/logs/audit.log"
    rotate_bytes     = "100MiB"
    rotate_max_files = "10"
  }
}

storage "raft" {
  path    = "/vault/data"
  node_id = "node2"

  retry_join {
    leader_api_addr     = "https://node1:8200"
    leader_ca_cert_file = "/vault/tls/tls.pem"
  }
  retry_join {
    leader_api_addr     = "https://node2:8200"
    leader_ca_cert_file = "/vault/tls/tls.pem"
  }
  retry_join {
    leader_api_addr     = "https://node3:8200"
    leader_ca_cert_file = "/vault/tls/tls.pem"
  }
}

listener "tcp" {
  address       = "0.0.0.0:8200"
  tls_cert_file = "/vault/tls/tls.pem"
  tls_key_file  = "/vault/tls/tls.key"
}

# Serves only metrics, without authentication, for Prometheus on the cluster's network.
listener "tcp" {
  address       = "0.0.0.0:8210"
  tls_cert_file = "/vault/tls/tls.pem"
  tls_key_file  = "/vault/tls/tls.key"

  telemetry {
    unauthenticated_metrics_access = true
    metrics_only                   = true
    metrics_path                   = "/metrics"
  }
}

# Auto-unseal with the transit engine of the "peer" service (docs/operate/auto-unseal.md).
seal "transit" {
  address     = "https://peer:8200"
  tls_ca_cert = "/vault/tls/tls.pem"
  key_name    = "autounseal"

  auth "userpass" {
    username      = "cluster"
    password_file = "/vault/tls/peer-password"
  }
}
