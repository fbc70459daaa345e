// Generates the files of a new cluster's nodes: configuration, service and installation script.
import { isIP } from "node:net";
import { formatHostPort } from "#lib/base/host-port.ts";

export interface ClusterResponses {
  /** Host names or IP addresses under which nodes and clients reach the machines. */
  readonly machines: readonly string[];
  /** Further names for clients, such as that of a load balancer. */
  readonly clientNames: readonly string[];
  /** `keys`: operators enter unseal keys; `file`: a key file on each machine; otherwise `seal` blocks. */
  readonly unsealing: "keys" | "file" | { readonly blocks: string };
  /** Adds a listener for metrics without a token. */
  readonly hasMetrics: boolean;
}

const SEAL_KEY_FILE = "/etc/coffer/seal.key";

/** Names of the nodes: the first label of the host name if that is unique. */
export function nodeNames(machines: readonly string[]): string[] {
  const short = machines.map((machine) => (isIP(machine) ? machine : (machine.split(".")[0] ?? machine)));
  return new Set(short).size === machines.length ? short : [...machines];
}

function urlOf(machine: string): string {
  return `https://${formatHostPort({ host: machine, port: 8200 })}`;
}

export function nodeConfiguration(responses: ClusterResponses, at: number): string {
  const { machines, unsealing, hasMetrics } = responses;
  const own = machines[at] ?? "";
  // `0.0.0.0` accepts only IPv4, and `[::]` fails on machines without IPv6.
  const anyAddress = isIP(own) === 6 ? "[::]" : "0.0.0.0";
  const joins = machines
    .filter((_, other) => other !== at)
    .map(
      (machine) => `
  retry_join {
    leader_api_addr     = "${urlOf(machine)}"
    leader_ca_cert_file = "/etc/coffer/tls/ca.crt"
  }`,
    );
  const seal =
    unsealing === "file"
      ? `
# The same key on all nodes. Anyone who has this file and a node's disk can read all data.
seal "static" {
  current_key_id = "first"
  current_key    = "file://${SEAL_KEY_FILE}"
}
`
      : "";
  const metrics = `
# Serves only metrics, without authentication. Restrict this port to Prometheus.
listener "tcp" {
  address       = "${anyAddress}:8210"
  tls_cert_file = "/etc/coffer/tls/node.crt"
  tls_key_file  = "/etc/coffer/tls/node.key"

  telemetry {
    metrics_only                   = true
    metrics_path                   = "/metrics"
    unauthenticated_metrics_access = true
  }
}
`;
  return `api_addr     = "${urlOf(own)}"
cluster_addr = "https://${formatHostPort({ host: own, port: 8201 })}"
ui           = true

# The leader saves daily snapshots here. Copy them off the host, or upload them to a bucket: see docs/operate/backup.md.
snapshot_folder = "/var/lib/coffer-snapshots"

# Keeps about 5 GiB, because requests fail when the disk is full. Archive the rotated files that you need for longer.
audit "file" "file" {
  options {
    file_path        = "/var/log/coffer/audit.log"
    rotate_bytes     = "100MiB"
    rotate_max_files = "50"
  }
}

storage "raft" {
  path    = "/var/lib/coffer"
  node_id = "${nodeNames(machines)[at]}"
${joins.join("\n")}
}

listener "tcp" {
  address       = "${anyAddress}:8200"
  tls_cert_file = "/etc/coffer/tls/node.crt"
  tls_key_file  = "/etc/coffer/tls/node.key"
}
${hasMetrics ? metrics : ""}${seal}${typeof unsealing === "object" ? `\n${unsealing.blocks.trim()}\n` : ""}`;
}

/** Picks the most recently copied package for this machine. Only the npm package needs a network. */
const PROGRAM = `machine="$(uname -m)"
case "$machine" in x86_64) debian=amd64 node=x64 ;; *) debian=arm64 node=arm64 ;; esac
command -v apt-get > /dev/null && own="coffer_*_$debian.deb" || own="coffer-*.$machine.rpm"
# shellcheck disable=SC2086 # a pattern
package="$(ls -t $own coffer-*-linux-$node.tar.* 2> /dev/null | head -n 1)"
[ -n "$package" ] || package="$(ls -t coffer-[0-9]*.tgz 2> /dev/null | head -n 1)"
if [ -n "$package" ] && ! cmp -s "$package" /var/cache/coffer/installed; then
  case "$package" in
    *.deb) apt-get install --yes --reinstall --allow-downgrades "./$package" ;;
    *.rpm) rpm --upgrade --replacepkgs --oldpackage "$package" ;;
    *.tar.*)
      rm -rf /usr/local/lib/coffer
      mkdir -p /usr/local/lib/coffer /usr/local/bin
      tar -xf "$package" -C /usr/local/lib/coffer --strip-components=1 --no-same-owner
      ln -sf /usr/local/lib/coffer/bin/coffer /usr/local/lib/coffer/bin/vault /usr/local/bin/
      ;;
    *) npm install -g --prefix /usr/local "./$package" ;;
  esac
  # The service runs this path.
  case "$package" in *.deb | *.rpm) ln -sf /usr/bin/coffer /usr/local/bin/coffer ;; esac
  install -D -m 0644 "$package" /var/cache/coffer/installed
  change=restart
elif [ ! -x /usr/local/bin/coffer ]; then
  echo "/usr/local/bin/coffer is missing: put a Coffer package in this directory, or install it first" >&2
  exit 1
fi
`;

/** An idempotent shell script that installs the files in its directory. */
export function installScript(machine: string, hasSealKey: boolean): string {
  return `#!/bin/sh\n# Installs this node. Run it as root on ${machine}; run it again to install changed files.\nset -eu\ncd "$(dirname "$0")"\nchange=reload-or-restart\n${PROGRAM}id coffer > /dev/null 2>&1 || useradd --system --home-dir /var/lib/coffer --shell /usr/sbin/nologin coffer\ninstall -D -m 0640 -g coffer coffer.hcl /etc/coffer/coffer.hcl\ninstall -D -m 0644 -t /etc/coffer/tls ca.crt node.crt\ninstall -m 0400 -o coffer node.key /etc/coffer/tls/node.key\n${hasSealKey ? `install -m 0400 -o coffer seal.key ${SEAL_KEY_FILE}\n` : ""}install -D -m 0644 coffer.service /etc/systemd/system/coffer.service\nsystemctl daemon-reload\nsystemctl enable coffer\nsystemctl "$change" coffer\necho "Coffer is running at ${urlOf(machine)}"\n`;
}

/** Omits the unit's instructions for installing it by hand. */
export function serviceUnit(unit: string): string {
  return unit.replace(/^(#.*\n)+/, "");
}
