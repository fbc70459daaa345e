storage "consul" {
  address         = "127.0.0.1:8501"
  scheme          = "https"
  path            = "secrets/"
  token           = "secret"
  tls_skip_verify = "false"
  tls_min_version = "tls13"

  disable_registration = "false"
  service              = "secrets"
  service_tags         = "blue,two"
  service_address      = ""
  check_timeout        = "10s"
}

listener "tcp" {
  tls_disable = true
}
