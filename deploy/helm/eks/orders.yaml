# The application of docs/kubernetes/eks.md. Its agent writes two files to /app/secrets.
apiVersion: v1
kind: ServiceAccount
metadata: { name: orders, namespace: default }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: orders-agent, namespace: default }
data:
  # These delimiters do not conflict with Helm's. The last entry ends with a comma, so read the file as YAML.
  secrets.tmpl: |
    {
    [[ range secrets "shop/metadata/orders/" ]]
    "[[ . ]]": [[ with secret (printf "shop/orders/%s" .) ]][[ .Data.data | toJSONPretty ]],[[ end ]]
    [[ end ]]
    }
  credentials.tmpl: |
    [default]
    {{- with secret "aws/static-creds/orders" }}
    aws_access_key_id = {{ .Data.access_key }}
    aws_secret_access_key = {{ .Data.secret_key }}
    {{- end }}
  # The init container must exit after it has written the files.
  config-init.hcl: |
    exit_after_auth = true
    auto_auth {
      method "kubernetes" {
        config { role = "orders" }
      }
    }
    template {
      source          = "/vault/configs/secrets.tmpl"
      destination     = "/app/secrets/secrets.yaml"
      left_delimiter  = "[["
      right_delimiter = "]]"
    }
    template {
      source      = "/vault/configs/credentials.tmpl"
      destination = "/app/secrets/credentials"
    }
  config.hcl: |
    auto_auth {
      method "kubernetes" {
        config { role = "orders" }
      }
    }
    template {
      source          = "/vault/configs/secrets.tmpl"
      destination     = "/app/secrets/secrets.yaml"
      left_delimiter  = "[["
      right_delimiter = "]]"
    }
    template {
      source      = "/vault/configs/credentials.tmpl"
      destination = "/app/secrets/credentials"
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: orders, namespace: default }
spec:
  selector: { matchLabels: { app: orders } }
  template:
    metadata:
      labels: { app: orders }
      annotations:
        vault.hashicorp.com/agent-inject: "true"
        vault.hashicorp.com/agent-init-first: "true"
        vault.hashicorp.com/agent-configmap: orders-agent
        vault.hashicorp.com/agent-limits-cpu: 250m
        vault.hashicorp.com/agent-requests-cpu: 50m
        vault.hashicorp.com/secret-volume-path: /app/secrets
    spec:
      serviceAccountName: orders
      containers:
        - { name: orders, image: busybox, imagePullPolicy: IfNotPresent, command: [sleep, infinity] }
