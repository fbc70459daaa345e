storage "azure" {
  accountName          = "secrets"
  accountKey           = "c2VjcmV0"
  container            = "coffer"
  path                 = "nodes"
  environment          = "AzureUSGovernmentCloud"
  endpoint             = "https://secrets.blob.core.usgovcloudapi.net"
  tenant_id            = "tenant"
  client_id            = "client"
  client_secret        = "secret"
  federated_token_file = "/var/run/secrets/azure/tokens/azure-identity-token"
  authority            = "https://login.microsoftonline.us"
  identity_endpoint    = "http://127.0.0.1:40342/metadata/identity/oauth2/token"
  identity_header      = "header"
  metadata_endpoint    = "http://169.254.169.254"
}

listener "tcp" {
  tls_disable = true
}
