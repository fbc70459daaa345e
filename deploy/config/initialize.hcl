# Added to each node by docker-compose.init.yml. These requests run once, when the cluster first starts.
initialize "compose" {
  request "admin-policy" {
    operation = "update"
    path      = "sys/policies/acl/admin"
    data = {
      policy = <<POLICY
path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "scan", "recover", "sudo"] }
POLICY
    }
  }

  request "userpass" {
    operation = "update"
    path      = "sys/auth/userpass"
    data      = { type = "userpass", config = { listing_visibility = "unauth" } }
  }

  request "admin" {
    operation = "update"
    path      = "auth/userpass/users/admin"
    data = {
      password       = { eval_source = "file", eval_type = "string", path = "/vault/tls/admin-password" }
      token_policies = ["admin"]
      token_ttl      = "8h"
    }
  }

  request "kv" {
    operation = "update"
    path      = "sys/mounts/secret"
    data      = { type = "kv", options = { version = "2" } }
  }
}
