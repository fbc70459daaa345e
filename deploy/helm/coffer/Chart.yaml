apiVersion: v2
name: coffer
description: A highly available secrets manager that implements the Vault HTTP API, with its Kubernetes integrations
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.27.0-0"
keywords: [vault, openbao, secrets]
