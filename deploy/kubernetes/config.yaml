# One configuration for all pods; per-pod values come from environment variables.
apiVersion: v1
kind: ConfigMap
metadata:
  name: vault-config
  namespace: vault
  labels:
    app.kubernetes.io/name: vault
    app.kubernetes.io/instance: vault
data:
  coffer.hcl: |
    cluster_name = "vault"

    snapshot_folder = "/vault/snapshots"

    audit "file" "stdout" {
      options { file_path = "stdout" }
    }

    storage "raft" {
      path = "/vault/data"

      retry_join {
        leader_api_addr       = "https://vault-0.vault-internal:8200"
        leader_tls_servername = "vault-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
      retry_join {
        leader_api_addr       = "https://vault-1.vault-internal:8200"
        leader_tls_servername = "vault-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
      retry_join {
        leader_api_addr       = "https://vault-2.vault-internal:8200"
        leader_tls_servername = "vault-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
      }
    }

    listener "tcp" {
      address       = "[::]:8200"
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
    }

    # Serves only metrics, without authentication. network-policies.yaml restricts it to Prometheus.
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

    # Auto-unseal with the transit engine of vault-peer, in a separate namespace.
    seal "transit" {
      address     = "https://vault-peer.vault-peer.svc:8200"
      tls_ca_cert = "/vault/tls/ca.crt"
      key_name    = "autounseal"

      auth "userpass" {
        username      = "cluster"
        password_file = "/vault/seal/password"
      }
    }

    service_registration "kubernetes" {}
