storage "etcd" {
  address       = "https://etcd-1:2379,https://etcd-2:2379"
  etcd_api      = "v3"
  path          = "/secrets/"
  username      = "coffer"
  password      = "secret"
  tls_ca_file   = "/etc/certs/ca.pem"
  tls_cert_file = "/etc/certs/coffer.pem"
  tls_key_file  = "/etc/certs/coffer.key"

  discovery_srv      = "example.com"
  discovery_srv_name = "blue"
}

listener "tcp" {
  tls_disable = true
}
