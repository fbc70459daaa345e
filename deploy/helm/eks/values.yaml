# The cluster of docs/kubernetes/eks.md. Change the image, the role, the database's address, the region and the key.
image:
  repository: coffer # such as 123456789012.dkr.ecr.eu-central-1.amazonaws.com/coffer
server:
  serviceAccount:
    annotations: { eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/coffer" }
  ha:
    # Lets clients in other namespaces follow redirects.
    apiAddr: "https://$(VAULT_K8S_POD_NAME).vault-internal.vault.svc:8200"
    raft:
      # Despite its name, this value can select any storage backend.
      config: |
        ui = true

        storage "mysql" {
          address     = "db.example.com:3306"
          username    = "coffer"
          database    = "vault"
          tls_ca_file = "/vault/mysql/mysql-ca.pem"
        }

        seal "awskms" {
          region     = "eu-central-1"
          kms_key_id = "alias/coffer"
        }

        listener "tcp" {
          address       = "[::]:8200"
          tls_cert_file = "/vault/tls/tls.crt"
          tls_key_file  = "/vault/tls/tls.key"
        }

        listener "tcp" {
          address       = "[::]:8210"
          tls_cert_file = "/vault/tls/tls.crt"
          tls_key_file  = "/vault/tls/tls.key"

          telemetry {
            unauthenticated_metrics_access = true
            metrics_only                   = true
            metrics_path                   = "/metrics"
          }
        }

        service_registration "kubernetes" {}
  # The chart does not look for a seal in that configuration, and would choose OnDelete.
  updateStrategyType: RollingUpdate
  # The data is in MySQL. This volume keeps the last configuration that worked. On Fargate, set `ephemeral: true`.
  dataStorage: { ephemeral: false, size: 1Gi }
  extraSecretEnvironmentVars:
    - { envName: VAULT_MYSQL_PASSWORD, secretName: vault-setup, secretKey: mysql-password }
    - { envName: PIPELINE_PASSWORD, secretName: vault-setup, secretKey: pipeline-password }
  volumes:
    - name: mysql-ca
      secret: { secretName: vault-setup, items: [{ key: mysql-ca.pem, path: mysql-ca.pem }] }
  volumeMounts: [{ name: mysql-ca, mountPath: /vault/mysql, readOnly: true }]
  initialize:
    enabled: true
    kvPath: ""
    requests:
      - path: sys/policies/acl/pipeline
        data:
          policy: |
            path "auth/token/create"      { capabilities = ["update"] }
            path "sys/mounts/shop"        { capabilities = ["read", "update"] }
            path "sys/mounts/shop/tune"   { capabilities = ["read", "update"] }
            path "sys/mounts/aws"         { capabilities = ["read", "update"] }
            path "sys/mounts/aws/tune"    { capabilities = ["read", "update"] }
            path "aws/static-roles/*"     { capabilities = ["create", "read", "update"] }
            path "sys/policies/acl/*"     { capabilities = ["create", "read", "update", "delete"] }
            path "auth/kubernetes/config" { capabilities = ["read", "update"] }
            path "auth/kubernetes/role/*" { capabilities = ["create", "read", "update", "delete"] }
            # Terraform reads back the secrets that it writes.
            path "shop/data/*"            { capabilities = ["create", "read", "update", "delete"] }
            path "shop/metadata/*"        { capabilities = ["read"] }
            # These stop mistakes, not attacks: the account can still give any policy to a role.
            path "sys/policies/acl/pipeline"        { capabilities = ["deny"] }
            path "sys/policies/acl/pipeline-delete" { capabilities = ["deny"] }
            path "sys/policies/acl/admin"           { capabilities = ["deny"] }
            path "sys/policies/acl/coffer-admin"    { capabilities = ["deny"] }
            path "auth/kubernetes/role/admin"       { capabilities = ["deny"] }
      # Deletions that cannot be undone. The guide's token omits this policy.
      - path: sys/policies/acl/pipeline-delete
        data:
          policy: |
            path "sys/mounts/shop"    { capabilities = ["delete"] }
            path "sys/mounts/aws"     { capabilities = ["delete"] }
            path "aws/static-roles/*" { capabilities = ["delete"] }
      - path: sys/auth/userpass
        data: { type: userpass }
      - path: auth/userpass/users/pipeline
        data:
          password: { eval_source: env, eval_type: string, env_var: PIPELINE_PASSWORD, require_present: true }
          token_policies: [pipeline, pipeline-delete]
          token_ttl: 1h
