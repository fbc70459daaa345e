storage "dynamodb" {
  table                  = "secrets"
  endpoint               = "http://localhost:8000"
  region                 = "eu-central-1"
  billing_mode           = "PROVISIONED"
  read_capacity          = 10
  write_capacity         = "20"
  dynamodb_allow_updates = "true"
  dynamodb_max_retries   = "3"
  ha_enabled             = "true"
  access_key             = "key"
  secret_key             = "secret"
  session_token          = "token"

  role_arn                  = "arn:aws:iam::111122223333:role/coffer"
  role_session_name         = "coffer"
  web_identity_token_file   = "/var/run/secrets/eks.amazonaws.com/serviceaccount/token"
  shared_creds_filename     = "/etc/coffer/aws"
  shared_creds_profile      = "coffer"
  container_credentials_url = "http://169.254.170.23/v1/credentials"
  metadata_endpoint         = "http://169.254.169.254"
  sts_endpoint              = "https://sts.eu-central-1.amazonaws.com"
}

listener "tcp" {
  tls_disable = true
}
