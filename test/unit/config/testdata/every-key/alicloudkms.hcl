storage "inmem" {}
listener "tcp" {
  tls_disable = true
}
seal "alicloudkms" {
  kms_key_id        = "alias/unseal"
  region            = "cn-hangzhou"
  domain            = "kms-vpc.cn-hangzhou.aliyuncs.com"
  access_key        = "LTAIEXAMPLE"
  secret_key        = "a secret"
  security_token    = "a token"
  role_arn          = "acs:ram::1:role/coffer"
  oidc_provider_arn = "acs:ram::1:oidc-provider/ack"
  oidc_token_file   = "/var/run/secrets/ack.alibabacloud.com/rrsa-tokens/token"
  role_session_name = "coffer"
  metadata_endpoint = "http://100.100.100.200"
  sts_endpoint      = "https://sts.cn-hangzhou.aliyuncs.com"
}
