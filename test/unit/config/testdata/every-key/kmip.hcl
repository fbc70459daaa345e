storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "kmip" {
  endpoint      = "kmip.example.com:5696"
  kms_key_id    = "17"
  client_cert   = "/etc/coffer/kmip.crt"
  client_key    = "/etc/coffer/kmip.key"
  ca_cert       = "/etc/coffer/kmip-ca.crt"
  server_name   = "kmip.example.com"
  timeout       = "20"
  encrypt_alg   = "AES_GCM"
  tls12_ciphers = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
}
