# The cluster of docs/kubernetes/eks.md. Change the image, the role, the database's address, the region and the key. You need:
#
# - An IAM role that trusts the service account vault/vault (IRSA). It needs kms:Encrypt and kms:Decrypt on the key,
#   and the permissions for static roles in docs/secrets/aws.md on the application's IAM user, `orders`.
# - That IAM user. Rotations delete the access keys that it already has.
# - A MySQL account with CREATE, SELECT, INSERT, UPDATE and DELETE on vault.*.
# - The files mysql-ca.pem, mysql-password and pipeline-password. The passwords must not end with a line break.
#   For RDS, use the region's certificate bundle, and the endpoint's own name as the address.
# - A default storage class, such as one of the EBS CSI driver.
# - Security groups that let the control plane reach port 8080 of the injector's pods. Otherwise, pods start without an agent.
image:
  repository: coffer # such as 123456789012.dkr.ecr.eu-central-1.amazonaws.com/coffer
server:
  # Ends the renewals of deleted service accounts.
  authDelegator: { readServiceAccounts: true }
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
  # The data is in MySQL. This volume keeps the last configuration that worked, and the cluster's ID.
  dataStorage: { size: 1Gi }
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
            path "auth/token/create"    { capabilities = ["create", "read", "update", "delete", "list"] }
            path "sys/policies/acl/*"   { capabilities = ["create", "read", "update", "delete", "list"] }
            path "sys/mounts"           { capabilities = ["read"] }
            path "sys/mounts/*"         { capabilities = ["create", "read", "update", "delete"] }
            path "sys/auth"             { capabilities = ["read"] }
            path "sys/auth/kubernetes*" { capabilities = ["create", "read", "update", "delete", "sudo"] }
            path "auth/kubernetes/*"    { capabilities = ["create", "read", "update", "delete", "list"] }
            path "aws/static-roles/*"   { capabilities = ["create", "read", "update", "delete", "list"] }
            path "shop/data/*"          { capabilities = ["create", "update"] }
      - path: sys/auth/userpass
        data: { type: userpass }
      - path: auth/userpass/users/pipeline
        data:
          password: { eval_source: env, eval_type: string, env_var: PIPELINE_PASSWORD, require_present: true }
          token_policies: [pipeline]
          token_ttl: 1h
