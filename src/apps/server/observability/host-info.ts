// Describes the machine for sys/host-info in Vault's names. Only Linux reports all facts.
import { readdir, readFile, realpath, statfs } from "node:fs/promises";
import * as os from "node:os";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";

/** Reads files of Linux that have one name and value a line, such as /proc/meminfo. */
function factsOf(text: string, separator: string | RegExp): Map<string, string> {
  return new Map(text.split("\n").map((line) => pairOf(line, separator)));
}

function pairOf(line: string, separator: string | RegExp): [string, string] {
  const [name = "", value = ""] = line.split(separator);
  return [name.trim(), value.trim()];
}

const KIB = 1024;

/** Vault's name (gopsutil v2 in lower case), and Linux's. Figures that the kernel does not report are 0. */
const COUNTED = {
  active: "Active",
  inactive: "Inactive",
  buffers: "Buffers",
  cached: "Cached",
  writeback: "Writeback",
  dirty: "Dirty",
  writebacktmp: "WritebackTmp",
  shared: "Shmem",
  slab: "Slab",
  sreclaimable: "SReclaimable",
  sunreclaim: "SUnreclaim",
  pagetables: "PageTables",
  swapcached: "SwapCached",
  commitlimit: "CommitLimit",
  committedas: "Committed_AS",
  hightotal: "HighTotal",
  highfree: "HighFree",
  lowtotal: "LowTotal",
  lowfree: "LowFree",
  swaptotal: "SwapTotal",
  swapfree: "SwapFree",
  mapped: "Mapped",
  vmalloctotal: "VmallocTotal",
  vmallocused: "VmallocUsed",
  vmallocchunk: "VmallocChunk",
  hugepagestotal: "HugePages_Total",
  hugepagesfree: "HugePages_Free",
  hugepagesize: "Hugepagesize",
};

/** Vault shows these also on Linux, which does not count them. */
const ELSEWHERE = { wired: 0, laundry: 0 };

/** @param meminfo content of /proc/meminfo, empty where there is none */
function memoryInfo(meminfo: string): JsonObject {
  const facts = factsOf(meminfo, /:\s*/);
  const count = (name: string): number => {
    const [number, unit] = (facts.get(name) ?? "0").split(" ");
    return Number(number) * (unit === "kB" ? KIB : 1);
  };
  const total = count("MemTotal") || os.totalmem();
  const available = count("MemAvailable") || os.freemem();
  const used = total - available;
  return {
    total,
    available,
    used,
    usedPercent: (used / total) * PERCENT,
    free: count("MemFree") || os.freemem(),
    ...Object.fromEntries(Object.entries(COUNTED).map(([name, fact]) => [name, count(fact)])),
    ...ELSEWHERE,
  };
}

const MS_PER_TICK = 10;
const PERCENT = 100;

/** @param directories whose disks are described */
export async function hostInfo(directories: readonly string[], wallMs: number): Promise<JsonObject> {
  const [cpuInfo, meminfo, stat, mounts] = await Promise.all([
    textOf("/proc/cpuinfo"),
    textOf("/proc/meminfo"),
    textOf("/proc/stat"),
    textOf("/proc/self/mounts"),
  ]);
  return {
    cpu: processors(cpuInfo),
    cpu_times: processorTimes(stat),
    disk: await Promise.all(directories.map((path) => diskOf(path, mounts))),
    host: { ...(await host(wallMs)), ...virtualization(cpuInfo) },
    memory: memoryInfo(meminfo),
    timestamp: formatRfc3339(wallMs),
  };
}

function textOf(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}

function processors(cpuInfo: string): JsonValue {
  const blocks = cpuInfo.split(/\n\n+/).filter((block) => block.startsWith("processor"));
  if (blocks.length === 0) {
    return os.cpus().map(({ model, speed }, cpu) => ({ cpu, modelName: model, mhz: speed, cores: 1 }));
  }
  return blocks.map((block) => {
    const facts = factsOf(block, /\s*:\s*/);
    const text = (name: string): string => facts.get(name) ?? "";
    return {
      cpu: Number(text("processor")),
      vendorId: text("vendor_id"),
      family: text("cpu family"),
      model: text("model"),
      stepping: Number(text("stepping")),
      physicalId: text("physical id"),
      coreId: text("core id"),
      cores: 1,
      modelName: text("model name"),
      mhz: Number(text("cpu MHz")),
      cacheSize: Number.parseInt(text("cache size"), 10) || 0,
      flags: text("flags").split(" "),
      microcode: text("microcode"),
    };
  });
}

const TIMES = ["user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal", "guest", "guestNice"];

function processorTimes(stat: string): JsonValue {
  return stat
    .split("\n")
    .filter((line) => /^cpu\d/.test(line))
    .map((line) => {
      const [cpu = "", ...ticks] = line.split(/\s+/);
      const seconds = TIMES.map((name, at) => [name, (Number(ticks[at] ?? 0) * MS_PER_TICK) / 1000]);
      return { cpu, ...Object.fromEntries(seconds) };
    });
}

async function diskOf(path: string, mounts: string): Promise<JsonObject> {
  const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(path);
  const used = (blocks - bfree) * bsize;
  return {
    path,
    fstype: fileSystemOf(await realpath(path), mounts),
    total: blocks * bsize,
    free: bavail * bsize,
    used,
    usedPercent: percentOf(used, used + bavail * bsize),
    inodesTotal: files,
    inodesUsed: files - ffree,
    inodesFree: ffree,
    inodesUsedPercent: percentOf(files - ffree, files),
  };
}

/** The type of the deepest mount that holds `path`. Of several at one point the last hides the others. */
function fileSystemOf(path: string, mounts: string): string {
  let found = { point: "", type: "" };
  for (const line of mounts.split("\n")) {
    const [, point = "", type = ""] = line.split(" ").map((word) => word.replaceAll("\\040", " "));
    const holds = point !== "" && `${path}/`.startsWith(point.endsWith("/") ? point : `${point}/`);
    if (holds && point.length >= found.point.length) found = { point, type };
  }
  return found.type;
}

async function host(wallMs: number): Promise<JsonObject> {
  const facts = factsOf(await textOf("/etc/os-release"), "=");
  const fact = (name: string): string => facts.get(name)?.replace(/^"|"$/g, "") ?? "";
  const uptime = Math.floor(os.uptime());
  const processes = await readdir("/proc").catch(() => []);
  return {
    hostname: os.hostname(),
    uptime,
    bootTime: Math.floor(wallMs / 1000) - uptime,
    procs: processes.filter((name) => /^\d+$/.test(name)).length,
    os: os.platform(),
    platform: fact("ID") || os.platform(),
    platformFamily: fact("ID_LIKE").split(" ")[0] || fact("ID") || os.platform(),
    platformVersion: fact("VERSION_ID"),
    kernelVersion: os.release(),
    kernelArch: os.machine(),
    hostid: await machineId(),
  };
}

/** Linux has no single place that names the hypervisor; Vault shows an unknown one as an empty string. */
function virtualization(cpuInfo: string): JsonObject {
  const isGuest = /^flags\s*:.*\bhypervisor\b/m.test(cpuInfo);
  return { virtualizationSystem: "", virtualizationRole: isGuest ? "guest" : "" };
}

/** The firmware's id, which only root may read, or else the id that the system gave itself, as a UUID. */
async function machineId(): Promise<string> {
  const id = (await textOf("/sys/class/dmi/id/product_uuid")) || (await textOf("/etc/machine-id"));
  const digits = id.trim().toLowerCase().replaceAll("-", "");
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, "$1-$2-$3-$4-$5");
}

function percentOf(part: number, whole: number): number {
  return whole > 0 ? (part / whole) * PERCENT : 0;
}
