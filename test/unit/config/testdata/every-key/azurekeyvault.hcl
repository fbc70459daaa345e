storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "azurekeyvault" {
  vault_name           = "secrets"
  key_name             = "unseal"
  tenant_id            = "a tenant"
  client_id            = "an application"
  client_secret        = "a secret"
  federated_token_file = "/var/run/secrets/azure/tokens/azure-identity-token"
  environment          = "AzureChinaCloud"
  resource             = "vault.azure.cn"
  endpoint             = "https://secrets.vault.azure.cn"
  authority            = "https://login.chinacloudapi.cn"
  identity_endpoint    = "http://localhost:40342/metadata/identity/oauth2/token"
  identity_header      = "a secret"
  metadata_endpoint    = "http://169.254.169.254"
}
