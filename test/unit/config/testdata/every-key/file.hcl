storage "file" {
  path           = "/var/lib/coffer"
  disk_reserve   = "64MiB"
  max_entry_size = 2000000
}

listener "tcp" {
  tls_disable                          = true
  x_forwarded_for_authorized_addrs     = "10.0.0.0/8"
  x_forwarded_for_client_cert_header   = "X-Client-Cert"
  x_forwarded_for_client_cert_decoders = "PEM"
  proxy_protocol_behavior              = "allow_authorized"
  proxy_protocol_authorized_addrs      = "10.0.0.0/8"
}

seal "static" {
  current_key     = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
  current_key_id  = "new"
  previous_key    = "1123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
  previous_key_id = "old"
  disabled        = false
}


seal "transit" {
  address    = "https://former-peer:8200"
  key_name   = "unseal"
  token_file = "/token"
  disabled   = true
}
listener "unix" {
  type         = "unix"
  address      = "/run/coffer/api.sock"
  socket_mode  = "0660"
  socket_user  = "coffer"
  socket_group = "apps"
}

initialize "setup" {
  request "mounts" {
    operation     = "read"
    path          = "sys/mounts"
    data          = {}
    token         = ""
    allow_failure = true
  }
}

initialize_recovery {
  pgp_keys  = ["/etc/coffer/holder.asc"]
  threshold = 1
  unseals   = true
}
