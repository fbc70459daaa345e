storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "gcpckms" {
  project           = "a-project"
  region            = "global"
  key_ring          = "a-ring"
  crypto_key        = "unseal"
  credentials       = "/etc/coffer/account.json"
  endpoint          = "https://cloudkms.googleapis.com"
  metadata_endpoint = "http://metadata.google.internal"
}
