# Configures the cluster of docs/kubernetes/eks.md as the account `pipeline`. The state contains no secrets.
terraform {
  required_version = ">= 1.5"
  required_providers {
    vault = { source = "hashicorp/vault", version = "5.9.0" }
  }
}

# Reads VAULT_ADDR, VAULT_CACERT and VAULT_TOKEN, and works with a child token.
provider "vault" {}

variable "applications" {
  description = "By the name of their service account. Each reads shop/NAME/* and the access key of its IAM user."
  type        = map(object({ namespace = string, iam_user = string }))
  default = {
    orders = { namespace = "default", iam_user = "orders" }
  }
}

variable "key_rotation_seconds" {
  type    = number
  default = 2592000 # 30 days
}

variable "token_period_seconds" {
  type    = number
  default = 3600
}

resource "vault_mount" "shop" {
  path    = "shop"
  type    = "kv"
  options = { version = "2" }

  lifecycle {
    prevent_destroy = true
  }
}

# Without a configuration, the engine uses the servers' IAM role.
resource "vault_mount" "aws" {
  path = "aws"
  type = "aws"

  lifecycle {
    prevent_destroy = true
  }
}

resource "vault_aws_secret_backend_static_role" "key" {
  for_each        = var.applications
  backend         = vault_mount.aws.path
  name            = each.key
  username        = each.value.iam_user
  rotation_period = var.key_rotation_seconds

  # Deleting the role deletes the access key that the application uses.
  lifecycle {
    prevent_destroy = true
  }
}

# The chart has enabled this auth method.
resource "vault_kubernetes_auth_backend_config" "cluster" {
  backend         = "kubernetes"
  kubernetes_host = "https://kubernetes.default.svc"
  # The provider's default is false, which rejects the token of every pod.
  disable_iss_validation = true
}

resource "vault_policy" "application" {
  for_each = var.applications
  name     = each.key
  policy   = <<-POLICY
    path "${vault_mount.shop.path}/data/${each.key}/*" { capabilities = ["read"] }
    path "${vault_mount.shop.path}/metadata/${each.key}/*" { capabilities = ["list"] }
    path "${vault_mount.aws.path}/static-creds/${each.key}" { capabilities = ["read"] }
  POLICY
}

resource "vault_kubernetes_auth_backend_role" "application" {
  for_each                         = var.applications
  backend                          = vault_kubernetes_auth_backend_config.cluster.backend
  role_name                        = each.key
  bound_service_account_names      = [each.key]
  bound_service_account_namespaces = [each.value.namespace]
  token_policies                   = [vault_policy.application[each.key].name]
  token_period                     = var.token_period_seconds
}
