#!/bin/sh
# Prepares a cluster to unseal others: `prepare-peer.sh <user> <password file> [<init file>]`. Creates a transit engine
# with a key, a policy that allows only that key, and a user with that policy. Existing objects are kept, but the user's
# password is reset from the file. The operator token comes from VAULT_TOKEN, or from the init file, which stores the
# output of `operator init`. With an init file, an uninitialized cluster is initialized first and must use auto-unseal.
set -eu
usage="usage: prepare-peer.sh <user> <password file> [<init file>]"
user=${1:?$usage} password=${2:?$usage} init=${3:-}

# Retries for up to a minute.
soon() {
  for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done
  echo "$VAULT_ADDR: still failing after a minute: $*" >&2
  exit 1
}
# Exit code 0: unsealed, 2: sealed, 1: no response.
answers() { vault status || [ $? -eq 2 ]; }

if [ -n "$init" ]; then
  umask 077
  soon answers
  [ -s "$init" ] || vault operator init -recovery-shares=1 -recovery-threshold=1 -format=json > "$init"
  VAULT_TOKEN=$(sed -n 's/.*"root_token": "\([^"]*\)".*/\1/p' "$init")
  export VAULT_TOKEN
  soon vault token lookup
fi

vault secrets list -format=json | grep -q '"transit/"' || vault secrets enable transit
vault read transit/keys/autounseal >/dev/null 2>&1 || vault write -f transit/keys/autounseal >/dev/null
vault policy write autounseal - <<POLICY
path "transit/encrypt/autounseal" {
  capabilities = ["update"]
}
path "transit/decrypt/autounseal" {
  capabilities = ["update"]
}
POLICY
vault auth list -format=json | grep -q '"userpass/"' || {
  vault auth enable userpass
  # With a lockout, anyone could keep the other cluster sealed. An existing mount may have other users, who need it.
  echo '{"user_lockout_config":{"lockout_disable":true}}' | vault write sys/auth/userpass/tune - >/dev/null
}
# Strip the trailing newline.
printf %s "$(cat "$password")" \
  | vault write "auth/userpass/users/$user" password=- token_policies=autounseal token_ttl=1h >/dev/null
echo "$user may use transit/keys/autounseal"
