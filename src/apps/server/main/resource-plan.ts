// Divides a machine's memory, cores and descriptors among the parts of a node (docs/decisions/overload.md).
import { assert } from "#lib/base/assert.ts";
import type { Logger } from "#lib/base/logger.ts";
import { MAX_CONNECTIONS } from "#lib/http/limits.ts";
import type { Machine } from "#lib/process/machine.ts";
import { RUNNING_PER_MOUNT } from "#lib/queues/admission-queue.ts";

const MIB = 1024 * 1024;
/** The main, consensus and log threads under load. */
const NODE_BYTES = 128 * MIB;
/** The code and heap of a request thread under load, with empty caches (`npm run bench -- memory`). */
const THREAD_BYTES = 56 * MIB;
/** A further thread is useful only if it also has memory for its caches and clients. */
const THREAD_SHARE_BYTES = 160 * MIB;
/** One Argon2id hash. */
const HASH_BYTES = 32 * MIB;
const KEY_THREAD_BYTES = 10 * MIB;
/** V8 collects after this much growth (worker-threads.ts). */
const HEAP_GROWTH = 1.25;
const CACHE_BYTES = { least: 8 * MIB, most: 128 * MIB };
/** A thread's connections cannot use more. */
const CLIENT_BYTES = { least: 96 * MIB, mostPerThread: 1536 * MIB };
/** Parsing and serving a body briefly takes up to five times its size. */
const MAX_BODIES_BYTES = 48 * MIB;
/** From here on, every plan with the automatic number of threads fits. */
const SUPPORTED_BYTES = 512 * MIB;
/** For threads, the Raft log and other members. */
const OWN_DESCRIPTORS = 64;
/** LevelDB keeps this many tables open, or a fifth of the descriptors if that is less. */
const OPEN_TABLES = 1000;

/** What the configuration asks for. */
export interface Demands {
  readonly hasPeers: boolean;
  readonly requestThreads?: number | undefined;
  /** The largest `max_request_size`. */
  readonly maxBodyBytes: number;
}

export type BodyBudgets = Readonly<Record<"bodies" | "anonymousBodies" | "forwardedBodies", number>>;

export interface ResourcePlan {
  readonly machine: Machine;
  /** The most that can run. All allowances assume this number. */
  readonly requestThreads: number;
  /** Those that run without load. */
  readonly initialThreads: number;
  /** Concurrent password hashes of the node, and again private key operations. */
  readonly cryptoSlots: number;
  readonly keyGenerationSlots: number;
  /** Per request thread, which keeps its key threads between generations. */
  readonly keyThreads: number;
  /** The same for the first request thread, which may be the only one. */
  readonly firstKeyThreads: number;
  /** For records and ACLs, per request thread. */
  readonly cacheBytes: number;
  /** Exceeding it stops the node, so it allows for one request thread getting all clients. */
  readonly heapBytes: number;
  /** For connections, requests and responses of all threads. */
  readonly clientBytes: number;
  /** Parts of `clientBytes`. */
  readonly bodyBytes: BodyBudgets;
  /** The sum of all allowances. */
  readonly totalBytes: number;
  /** Per listener and planned thread. The running threads share the sum. */
  readonly maxConnections: number;
  /** Per mount, server and thread. */
  readonly outboundCalls: number;
}

export function planResources(machine: Machine, demands: Demands): ResourcePlan {
  const { processors, memoryBytes } = machine;
  const requestThreads = requestThreadsFor(machine, demands);
  // libuv's pool has few threads, and the disk needs them too.
  const cryptoSlots = within(processors / 2, 1, 2);
  const keyGenerationSlots = within(processors, 1, 4);
  // For key threads, probes, and the copies that parsing and encoding make.
  const reserve = memoryBytes / 16;
  const fixed = reserve + NODE_BYTES + requestThreads * THREAD_BYTES + cryptoSlots * HASH_BYTES;
  const spare = memoryBytes - fixed;
  const cacheBytes = within(spare / 4 / HEAP_GROWTH / requestThreads, CACHE_BYTES.least, CACHE_BYTES.most);
  const caches = requestThreads * cacheBytes * HEAP_GROWTH;
  const mostForClients = Math.min(memoryBytes / 2, requestThreads * CLIENT_BYTES.mostPerThread);
  const clientBytes = within(spare - caches, CLIENT_BYTES.least, mostForClients);
  const totalBytes = fixed + caches + clientBytes;
  const mustFit = demands.requestThreads === undefined && memoryBytes >= SUPPORTED_BYTES;
  assert(!mustFit || totalBytes <= memoryBytes, "the resource plan exceeds the node's memory");
  const initialThreads = demands.requestThreads === undefined ? 1 : requestThreads;
  const keyThreadsOf = (threads: number): number =>
    within(reserve / KEY_THREAD_BYTES / threads, 1, keyGenerationSlots);
  return {
    machine,
    requestThreads,
    initialThreads,
    cryptoSlots,
    keyGenerationSlots,
    keyThreads: keyThreadsOf(requestThreads),
    firstKeyThreads: keyThreadsOf(initialThreads),
    cacheBytes,
    // 4 GiB is V8's largest default.
    heapBytes: within(THREAD_BYTES + cacheBytes + memoryBytes / 2, SUPPORTED_BYTES, 4096 * MIB),
    clientBytes,
    bodyBytes: bodyBudgetsFor(clientBytes, demands),
    totalBytes,
    ...connectionsFor(machine, requestThreads),
  };
}

/** The running threads also use the caches of those that have not started. */
export function cacheBytesOf({ cacheBytes, requestThreads }: ResourcePlan, running: number): number {
  return within((cacheBytes * requestThreads) / running, cacheBytes, CACHE_BYTES.most);
}

/** One per CPU, except one for Raft (docs/decisions/threads.md), and fewer if memory is short. */
function requestThreadsFor(machine: Machine, { hasPeers, requestThreads }: Demands): number {
  if (machine.lacksPortSharing) return 1;
  const byMemory = machine.memoryBytes / THREAD_SHARE_BYTES - 1;
  return requestThreads ?? within(Math.min(machine.processors - (hasPeers ? 1 : 0), byMemory), 1, 16);
}

function bodyBudgetsFor(clientBytes: number, { maxBodyBytes }: Demands): BodyBudgets {
  const bodies = within(clientBytes / 8, 0, MAX_BODIES_BYTES);
  const anonymousBodies = Math.floor(bodies / 3);
  // Forwarded bodies cannot wait, so the leader takes what two standbys admit, or one oversized body.
  const ofStandby = within(maxBodyBytes, bodies + anonymousBodies, (MAX_BODIES_BYTES * 4) / 3);
  return { bodies, anonymousBodies, forwardedBodies: 2 * ofStandby };
}

/** A node exits if it has no descriptor left for a new log segment or table. */
function connectionsFor(
  { descriptors = Number.POSITIVE_INFINITY }: Machine,
  threads: number,
): Pick<ResourcePlan, "maxConnections" | "outboundCalls"> {
  const reserved = within(descriptors / 16 / threads, 1, RUNNING_PER_MOUNT);
  const own = OWN_DESCRIPTORS + Math.min(descriptors / 5, OPEN_TABLES) + threads * reserved;
  const spare = Math.max(descriptors - own, descriptors / 4);
  const maxConnections = within(spare / threads, 1, MAX_CONNECTIONS);
  // With few descriptors, calls also use those that connections usually leave free.
  return { outboundCalls: within(maxConnections / 2, reserved, RUNNING_PER_MOUNT), maxConnections };
}

function within(value: number, least: number, most: number): number {
  return Math.floor(Math.max(least, Math.min(value, most)));
}

export function logPlan(plan: ResourcePlan, logger: Pick<Logger, "info" | "warn">): void {
  const mib = (bytes: number): number => Math.round(bytes / MIB);
  const memory = { memory_mib: mib(plan.machine.memoryBytes), planned_mib: mib(plan.totalBytes) };
  logger.info("resource plan", {
    ...memory,
    cores: plan.machine.processors,
    request_threads: plan.requestThreads,
    clients_mib: mib(plan.clientBytes),
    large_bodies_mib: mib(plan.bodyBytes.bodies),
    thread_cache_mib: mib(plan.cacheBytes),
    thread_heap_limit_mib: mib(plan.heapBytes),
    thread_connections: plan.maxConnections,
    outbound_calls: plan.outboundCalls,
    password_hashes: plan.cryptoSlots,
    key_generations: plan.keyGenerationSlots,
  });
  if (plan.totalBytes <= plan.machine.memoryBytes) return;
  const remedy = plan.requestThreads > 1 ? "add memory, or lower request_threads" : "add memory";
  logger.warn(`this node can run out of memory under load: ${remedy}`, memory);
}
