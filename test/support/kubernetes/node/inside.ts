// Runs where unshare has given it a network, mounts and processes of its own: inside.ts FOLDER. Starts the cluster and its one node, says
// so, and lives until its input ends.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ControlPlane, SERVICE_ADDRESSES } from "../control-plane.ts";
import { LoggedProcesses } from "../logged-processes.ts";
import { BUSYBOX_IMAGE, busyboxImage } from "./busybox-image.ts";
import { cgroupFolders, cgroupName } from "./cgroups.ts";
import { offerKubeletRestart } from "./kubelet-restart.ts";
import { ServiceNames } from "./service-names.ts";

const ADDRESS = "10.86.0.1";
const DNS_ADDRESS = "10.96.0.10";
const POD_ADDRESSES = "10.244.0.0/16";
const MAX_PODS = 250;
/** A volume is not reused, and each stage claims its own. */
const VOLUMES = 120;
const READY = "the node is ready";

const [folder = ""] = process.argv.slice(2);
const inFolder = (...names: readonly string[]): string => join(folder, ...names);
const processes = new LoggedProcesses(inFolder("log"));
const socket = inFolder("containerd.sock");

function run(line: string): void {
  const [program = "", ...words] = line.split(" ");
  execFileSync(program, words, { stdio: ["ignore", "ignore", "inherit"] });
}

function writeJson(path: string, value: object): void {
  writeFileSync(path, JSON.stringify(value));
}

function prepareNetwork(): void {
  run("ip link set lo up");
  run(`ip address add ${ADDRESS}/32 dev lo`);
  run(`ip address add ${DNS_ADDRESS}/32 dev lo`);
  // Only what has a route is sent on to the pods of a Service.
  run(`ip route add ${SERVICE_ADDRESSES} dev lo src ${ADDRESS}`);
  writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
}

async function startContainerd(): Promise<void> {
  // A link for each pod. Behind a bridge, what pods of one Service answer each other would get lost.
  const addresses = {
    type: "host-local",
    dataDir: inFolder("addresses"),
    ranges: [[{ subnet: POD_ADDRESSES }]],
    routes: [{ dst: "0.0.0.0/0" }],
  };
  mkdirSync(inFolder("cni"));
  writeJson(inFolder("cni/pods.conflist"), {
    cniVersion: "0.4.0",
    name: "pods",
    plugins: [{ type: "ptp", ipam: addresses }],
  });
  writeFileSync(
    inFolder("containerd.toml"),
    `version = 2
root = "${inFolder("containerd")}"
state = "/run/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
address = "${socket}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${BUSYBOX_IMAGE}"
restrict_oom_score_adj = true # root in a container may not lower its own
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${process.env.CNI_BIN ?? "/usr/lib/cni"}"
conf_dir = "${inFolder("cni")}"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
`,
  );
  // These mounts are private, so that nothing is left in the host's directories.
  for (const path of ["/run/containerd", "/run/netns", "/var/lib/cni", "/var/log/containers"]) {
    mkdirSync(path, { recursive: true });
    run(`mount -t tmpfs tmpfs ${path}`);
  }
  processes.run("containerd", { config: inFolder("containerd.toml") });
  const ctr = `ctr --address ${socket} --namespace k8s.io`;
  await processes.soon("containerd", async () => {
    run(`${ctr} version`);
    return true;
  });
  run(`${ctr} images import ${busyboxImage(inFolder("busybox"))}`);
}

function startKubelet(kubeconfig: string): void {
  // A kubelet ends what it does not know in its cgroups: this one gets a root of its own.
  for (const path of cgroupFolders(folder)) mkdirSync(path, { recursive: true });
  writeJson(inFolder("kubelet.yaml"), {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    containerRuntimeEndpoint: `unix://${socket}`,
    cgroupDriver: "cgroupfs",
    cgroupRoot: `/${cgroupName(folder)}`,
    podLogsDir: inFolder("log/pods"),
    volumePluginDir: inFolder("kubelet/flexvolumes"),
    // Nobody is in this network but the pods.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
    clusterDomain: "cluster.local",
    clusterDNS: [DNS_ADDRESS],
    resolvConf: "",
    failSwapOn: false,
    maxPods: MAX_PODS,
    imageGCHighThresholdPercent: 100,
    evictionHard: { "memory.available": "100Mi", "nodefs.available": "1%", "imagefs.available": "1%" },
  });
  processes.run("kubelet", {
    config: inFolder("kubelet.yaml"),
    kubeconfig,
    "root-dir": inFolder("kubelet"),
    "cert-dir": inFolder("certificates"),
    "hostname-override": "node",
    "node-ip": ADDRESS,
  });
  processes.run("kube-proxy", {
    kubeconfig,
    "hostname-override": "node",
    "cluster-cidr": POD_ADDRESSES,
    "conntrack-max-per-core": "0",
    "conntrack-tcp-timeout-established": "0",
    "conntrack-tcp-timeout-close-wait": "0",
  });
}

function startNames(plane: ControlPlane): ServiceNames {
  const account = inFolder("dns");
  mkdirSync(account);
  const [token = ""] = readFileSync(inFolder("tokens.csv"), "utf8").split(",");
  writeFileSync(join(account, "token"), token);
  writeFileSync(join(account, "ca.crt"), plane.ca);
  return new ServiceNames({ host: ADDRESS, port: plane.port, serviceAccount: account }, DNS_ADDRESS);
}

/** For claims without a storage class. */
function volumes(): string {
  // A sparse file system of their own, so that the alerts about free space do not see the host's other writers.
  const image = inFolder("volumes.image");
  mkdirSync(inFolder("volumes"));
  run(`truncate --size=256G ${image}`);
  run(`mkfs.ext4 -q -m 0 -T largefile -E lazy_itable_init=1,lazy_journal_init=1 ${image}`);
  run(`mount -o loop,noinit_itable ${image} ${inFolder("volumes")}`);
  return Array.from({ length: VOLUMES }, (_, at) => {
    const path = inFolder("volumes", String(at));
    mkdirSync(path, { recursive: true });
    const hostname = { key: "kubernetes.io/hostname", operator: "In", values: ["node"] };
    return JSON.stringify({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: `volume-${at}` },
      spec: {
        capacity: { storage: "10Gi" },
        accessModes: ["ReadWriteOnce"],
        local: { path },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } },
      },
    });
  }).join("\n---\n");
}

prepareNetwork();
// As on other machines: what a driver of volumes mounts is seen by kubelet and pods. Nothing of it leaves this place.
run("mount --make-rshared /");
const [plane] = await Promise.all([ControlPlane.start({ folder, address: ADDRESS }), startContainerd()]);
startKubelet(plane.kubeconfig);
offerKubeletRestart(folder, processes);
using _names = startNames(plane);
await plane.apply(volumes());
await processes.soon("the node", () => plane.kubectl("wait --for condition=Ready node/node --timeout 1s"));
process.stdout.write(`${READY}\n`);
for await (const _ of process.stdin);
// All others end with the first process in here.
process.exit();
