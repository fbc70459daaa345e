backend "raft" {
  path = "/var/lib/coffer"
  retry_join {
    leader_api_addr    = "https://node2:8200"
    leader_ca_cert     = "-----BEGIN CERTIFICATE-----\nYQ==\n-----END CERTIFICATE-----\n"
    leader_client_cert = "-----BEGIN CERTIFICATE-----\nYQ==\n-----END CERTIFICATE-----\n"
    leader_client_key  = "-----BEGIN PRIVATE KEY-----\nYQ==\n-----END PRIVATE KEY-----\n"
  }
}

listener "tcp" { tls_disable = true }

seal "transit" {
  address  = "https://peer:8200"
  key_name = "unseal"
  auth "approle" {
    mount_path   = "approle2"
    role_id_file = "/role-id"
    secret_id    = "s"
  }
}

seal "transit" {
  address  = "https://former-peer:8200"
  key_name = "unseal"
  disabled = true
  auth "userpass" {
    mount_path = "userpass2"
    username   = "node1"
    password   = "p"
  }
}
