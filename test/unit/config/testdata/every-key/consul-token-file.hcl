storage "consul" {
  token_file = "/run/secrets/consul-token"
}

listener "tcp" {
  tls_disable = true
}
