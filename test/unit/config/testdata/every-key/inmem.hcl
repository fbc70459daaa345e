storage "inmem" { max_entry_size = 2000000 }

listener "tcp" {
  tls_issuer = "pki/issuer/default"
  tls_role   = "nodes"
  tls_names  = ["vault.example.org", "10.0.0.7"]
}

seal "transit" {
  address  = "https://peer:8200"
  key_name = "unseal"
  auth "approle" {
    role_id        = "r"
    secret_id_file = "/secret-id"
  }
}

seal "transit" {
  address  = "https://former-peer:8200"
  key_name = "unseal"
  disabled = true
  auth "userpass" {
    username      = "node1"
    password_file = "/password"
  }
}
