storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "pkcs11" {
  lib                         = "/usr/lib/softhsm/libsofthsm2.so"
  slot                        = "0x1f"
  token_label                 = "coffer"
  serial                      = "0123456789abcdef"
  pin                         = "1234"
  key_label                   = "unseal"
  key_id                      = "0x01ab"
  hmac_key_label              = "hmac"
  hmac_key_id                 = "02"
  mechanism                   = "CKM_AES_CBC_PAD"
  hmac_mechanism              = "0x0251"
  generate_key                = "true"
  rsa_oaep_hash               = "sha256"
  rsa_encrypt_local           = "true"
  disable_software_encryption = "false"
}
kms_library "pkcs11" {
  name    = "rack1"
  library = "/usr/lib/softhsm/libsofthsm2.so"
}
