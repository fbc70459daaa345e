storage "mysql" {
  address                      = "db:3306"
  username                     = "coffer"
  password                     = "secret"
  database                     = "coffer"
  table                        = "entries"
  tls_ca_file                  = "/etc/certs/db-ca.pem"
  plaintext_connection_allowed = "false"
}

listener "tcp" {
  tls_disable = true
}
