storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "awskms" {
  name                      = "aws"
  priority                  = 1
  kms_key_id                = "alias/unseal"
  region                    = "eu-central-1"
  endpoint                  = "https://vpce-1.kms.eu-central-1.vpce.amazonaws.com"
  access_key                = "AKIDEXAMPLE"
  secret_key                = "a secret"
  session_token             = "a token"
  role_arn                  = "arn:aws:iam::111122223333:role/coffer"
  role_session_name         = "coffer"
  web_identity_token_file   = "/var/run/secrets/eks.amazonaws.com/serviceaccount/token"
  shared_creds_filename     = "/etc/coffer/aws"
  shared_creds_profile      = "coffer"
  container_credentials_url = "http://169.254.170.23/v1/credentials"
  metadata_endpoint         = "http://169.254.169.254"
  sts_endpoint              = "https://sts.eu-central-1.amazonaws.com"
}
