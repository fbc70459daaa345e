#!/usr/bin/dumb-init /bin/sh
# Drops root privileges, as Vault's image does, and runs the container's command.
set -eu

# A core dump would contain keys.
ulimit -c 0

# The CSI provider's socket is in a directory owned by root.
case ${1:-} in csi | --endpoint=*) needs_root=true ;; *) needs_root=false ;; esac

if ! $needs_root && [ "$(id -u)" = 0 ]; then
  # Directories that Docker created on the host, and files from a server that ran as root.
  [ -n "${SKIP_CHOWN:-}" ] ||
    find /vault/data /vault/file /vault/logs /vault/audit ! -user vault -exec chown -h vault:0 {} + 2>/dev/null ||
    echo "docker-entrypoint.sh: cannot change the owner of some files under /vault to vault" >&2
  rights=
  # These capabilities let the server run each plugin as a separate user.
  for right in ${PLUGIN_USERS:+chown dac_override kill setgid setuid}; do rights=$rights,+$right; done
  rights=${rights:+--inh-caps=${rights#,} --ambient-caps=${rights#,}}
  # shellcheck disable=SC2086 # several words, or none
  if setpriv --reuid=vault --regid=vault --init-groups $rights true 2>/dev/null; then
    exec setpriv --reuid=vault --regid=vault --init-groups $rights /bin/sh "$0" "$@"
  fi
  echo "docker-entrypoint.sh: stays user 0, since this container may not change users (CAP_SETUID, CAP_SETGID)" >&2
fi

exec /opt/coffer/runtime/bin/node --no-warnings /opt/coffer/deploy/docker/start/entrypoint.ts "$@"
