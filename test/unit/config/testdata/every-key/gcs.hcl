storage "gcs" {
  bucket            = "secrets"
  path              = "coffer"
  endpoint          = "https://storage.example.com"
  credentials       = "/etc/coffer/gcp.json"
  metadata_endpoint = "off"
  chunk_size        = "8192"
  ha_enabled        = "true"
}

listener "tcp" {
  tls_disable = true
}
