# The peer in docker-compose.ha.yml: a single-node cluster whose transit engine unseals the three nodes.
cluster_name = "peer"
api_addr     = "https://peer:8200"
cluster_addr = "https://peer:8201"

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
  node_id = "peer"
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

# The nodes' password is random. With a lockout, anyone could keep them sealed.
user_lockout "userpass" {
  disable_lockout = true
}

# The peer uses a static key that the "secrets" service generates. Anyone with that key and the nodes' files can read
# all secrets. In production, unseal the peer with key shares or a cloud KMS.
seal "static" {
  current_key_id = "compose-1"
  current_key    = "file:///vault/keys/unseal.key"
}
