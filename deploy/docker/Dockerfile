# Image with the server, agent and CLI. Build it with deploy/docker/build, which prepares the context. The base image
# can be any Debian 12 or later, including one from debootstrap.
ARG BASE=debian:bookworm-slim
FROM ${BASE} AS base

# No network is needed if the base image already has them.
RUN dpkg -s busybox ca-certificates dumb-init libatomic1 libjemalloc2 >/dev/null 2>&1 \
  || { apt-get update \
    && apt-get install -y --no-install-recommends busybox ca-certificates dumb-init libatomic1 libjemalloc2 \
    && rm -rf /var/lib/apt/lists/*; }

# LevelDB's binding. The host's build is used if it loads here, so that a Linux host needs no network.
FROM base AS binding
COPY coffer/runtime/bin/node /usr/local/bin/node
COPY binding /binding
RUN node --no-warnings /binding/deploy/docker/require-binding.ts \
  || { { dpkg -s g++ patch >/dev/null 2>&1 || { apt-get update && apt-get install -y --no-install-recommends g++ patch; }; } \
    && node --no-warnings /binding/scripts/build/leveldb/main.ts; }

FROM base

# The preStop hook of Vault's chart runs `kill -SIGTERM`, which Debian's default shell rejects.
RUN ln -sf busybox /bin/sh && sh -c 'kill -SIGCONT $$'

# Same UID and GID as Vault's image, so that its volumes and charts work. Group 0 can also write, because OpenShift runs
# containers as an arbitrary user in that group. Agents run as their pod's user and access volumes under /vault.
RUN groupadd --gid 1000 vault \
  && usermod --lock root \
  && useradd --uid 100 --gid 1000 --home-dir /home/vault --create-home --shell /usr/sbin/nologin vault \
  && mkdir -p /vault/config /vault/data /vault/file /vault/logs /vault/audit /vault/tls /vault/keys \
  && chown -R 100:0 /vault /home/vault && chmod -R 0770 /vault /home/vault && chmod 0775 /vault && chmod 0755 /vault/tls

# OpenBao's chart uses different names for the command and directories.
COPY coffer /opt/coffer
COPY --from=binding /binding/native /opt/coffer/native
RUN ln -s /opt/coffer/bin/vault /opt/coffer/bin/coffer /opt/coffer/runtime/bin/node /usr/local/bin/ \
  && ln -s /opt/coffer/bin/vault /bin/vault \
  && ln -s /opt/coffer/bin/vault /usr/local/bin/bao && ln -s /vault /openbao \
  && ln -s /opt/coffer/deploy/docker/docker-entrypoint.sh /usr/local/bin/docker-entrypoint.sh

# Ship the compile cache, so that containers with a read-only root file system start just as fast. A portable cache
# does not depend on the user ID.
ENV HOME=/home/vault NODE_COMPILE_CACHE=/opt/coffer/.cache/compile NODE_COMPILE_CACHE_PORTABLE=1
RUN install -d -o 100 -g 0 -m 0775 /opt/coffer/.cache/compile
USER 100:1000
RUN node --no-warnings /opt/coffer/deploy/docker/require-binding.ts \
  && vault version \
  && docker-entrypoint.sh agent -help >/dev/null \
  && { vault status -address=http://127.0.0.1:1 >/dev/null 2>&1 || true; } \
  && { timeout --signal=TERM 300 vault server -dev -dev-no-store-token >/dev/null 2>&1 & } \
  && until vault status -address=http://127.0.0.1:8200 >/dev/null 2>&1; do kill -0 $! && sleep 0.2 || exit 1; done \
  && kill -TERM $! && wait

# As in Vault's image, the entrypoint starts as root, takes ownership of directories that Docker created on the host,
# and drops to the `vault` user. The server can also write to these directories under a custom entrypoint.
USER 0:0

# All users run the cached code, so only root may change it. NODE_COMPILE_CACHE_READONLY would make the cache depend on
# the user ID again.
RUN chown -R 0:0 /opt/coffer/.cache/compile && chmod -R u=rwX,go=rX /opt/coffer/.cache/compile

ARG COMMIT=unknown
ARG VERSION=unknown
LABEL org.opencontainers.image.title="Coffer" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.revision="${COMMIT}"

VOLUME ["/vault/logs", "/vault/file"]
EXPOSE 8200 8201
STOPSIGNAL SIGTERM
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["server", "-dev"]
