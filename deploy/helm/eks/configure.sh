#!/bin/sh -e
# Configures the cluster of docs/kubernetes/eks.md with the CLI instead of Terraform, as the account `pipeline`.
vault secrets enable -path=shop kv-v2
vault secrets enable aws
vault write aws/static-roles/orders username=orders rotation_period=30d
vault kubernetes allow default/orders -period=1h -path='shop/data/orders/*' -path=aws/static-creds/orders
