# Server configuration. Coffer reads every .hcl and .json file in this directory. For all parameters, and which of them
# `systemctl reload coffer` applies, see /usr/share/doc/coffer/manual/reference/configuration.md

storage "raft" {
  path = "/var/lib/coffer"

  # To join an existing cluster, list its nodes:
  # retry_join { leader_api_addr = "https://node1.example.com:8200" }
}

# The leader saves daily snapshots here. Copy them off the host: /usr/share/doc/coffer/manual/operate/backup.md
snapshot_folder = "/var/lib/coffer-snapshots"

# /etc/logrotate.d/coffer rotates this file.
audit "file" "file" {
  options { file_path = "/var/log/coffer/audit.log" }
}

# Reachable only from this machine.
listener "tcp" {
  address     = "127.0.0.1:8200"
  tls_disable = true
}

# For remote clients, use this listener instead. The key file must be owned by the coffer user.
# listener "tcp" {
#   address       = "0.0.0.0:8200"
#   tls_cert_file = "/etc/coffer.d/tls/server.crt"
#   tls_key_file  = "/etc/coffer.d/tls/server.key"
# }
# api_addr     = "https://node1.example.com:8200"
# cluster_addr = "https://node1.example.com:8201"

# Auto-unseal, instead of entering unseal keys: /usr/share/doc/coffer/manual/operate/auto-unseal.md
# seal "awskms" {
#   region     = "eu-central-1"
#   kms_key_id = "alias/coffer"
# }
