// Same verdict, for `recover`: it takes the capability on the target. A copy from another path exists only
// in kv, and holds no more than the caller's snapshot read of the source shows.
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { type Call, forEachConcurrently } from "./api.ts";
import { type Caller, describeRules, readCapabilities } from "./callers.ts";
import { fromRoot, inSnapshot, type Probe, SPELLINGS, spellingsOf, withNames } from "./probes.ts";
import type { Run } from "./run.ts";
import { describeExchange } from "./same-verdict.ts";

/** The records that can be both read and written at one path, and that the snapshot has. */
function recoverableRecords({ world, survey }: Run, namespace: string): Probe[] {
  const readable = survey
    .readsIn(namespace)
    .filter(({ probe, isInSnapshot }) => probe.method === "GET" && isInSnapshot);
  const paths = new Set(readable.map(({ probe }) => probe.path));
  return world.probes.filter(
    (probe) =>
      probe.namespace === namespace &&
      probe.method === "POST" &&
      paths.has(probe.path) &&
      !probe.route.isOpen,
  );
}

function recoverCall({ world }: Run, target: Call, source?: string): Call {
  const headers = {
    "X-Vault-Recover-Snapshot-Id": world.snapshotId,
    ...(source !== undefined && { "X-Vault-Recover-Source-Path": source }),
  };
  return { method: "POST", namespace: target.namespace, path: target.path, headers };
}

function readInSnapshot({ world }: Run, { token }: Caller, { namespace, path }: Call): Promise<HttpResponse> {
  return world.api.send(token, inSnapshot({ method: "GET", namespace, path }, world.snapshotId));
}

export async function checkRecover(run: Run, caller: Caller): Promise<void> {
  const { world, survey } = run;
  const records = recoverableRecords(run, caller.target);
  const deleted = world.probes.filter(
    (probe) => probe.namespace === caller.target && probe.method === "POST" && namesDeletedRecord(run, probe),
  );
  const capabilities = await readCapabilities(world, caller, [...records, ...deleted]);
  const lacksCapability = (probe: Probe): boolean => {
    const held = capabilities(probe);
    return !held.includes("recover") || (probe.route.needsSudo && !held.includes("sudo"));
  };
  const oneOfEach = new Set(new Map(records.map((record) => [record.route, record])).values());
  await forEachConcurrently(records, async (record) => {
    if (namesDeletedRecord(run, record)) return;
    // The copy goes to a new name, which a rule on this record does not cover.
    if (oneOfEach.has(record) && (isKv(record) || !lacksCapability(record)))
      await checkCopies(run, caller, record);
    if (!lacksCapability(record)) return;
    for (const target of [record, ...survey.aliasesOfPath(record).map((name) => SPELLINGS[name](record))])
      await expectNoRecovery(run, caller, record, target);
  });
  for (const record of deleted) {
    const isForbidden = lacksCapability(record);
    for (const target of [record, ...spellingsOf(record).map((name) => SPELLINGS[name](record))]) {
      const isServed = isForbidden
        ? await expectNoRecovery(run, caller, record, target)
        : await checkRestoration(run, caller, target);
      if (isServed) await deleteAgain(run);
    }
  }
}

/** Under any route: `sys/mounts/auth/x` names what was deleted as `sys/auth/x`. */
function namesDeletedRecord({ world }: Run, { namespace, path }: Probe): boolean {
  const name = path.slice(path.lastIndexOf("/"));
  return [...world.deleted].some((deleted) => deleted.startsWith(namespace) && deleted.endsWith(name));
}

async function deleteAgain({ world }: Run): Promise<void> {
  for (const path of world.deleted) await world.api.delete("", path);
}

/** @returns whether it was served nonetheless */
async function expectNoRecovery(run: Run, caller: Caller, record: Probe, target: Probe): Promise<boolean> {
  const probe = recoverCall(run, target);
  const response = await run.world.api.sendSettled(caller.token, probe);
  const spelled = fromRoot(target) === fromRoot(record) ? "" : ", in every spelling";
  run.findings.check(
    `Same verdict: recover needs the capability${spelled}`,
    record.route.title,
    response.isDone && `${describeExchange({ probe, response })}\n    ${describeRules(caller, record)}`,
  );
  return response.isDone;
}

/** Where not even root can create a record directly, `recover` must not create it. */
async function checkRestoration(run: Run, caller: Caller, target: Probe): Promise<boolean> {
  const { api } = run.world;
  const probe = recoverCall(run, target);
  const response = await api.sendSettled(caller.token, probe);
  if (!response.isDone) return false;
  await deleteAgain(run);
  const direct = { probe: target, response: await api.sendSettled(api.rootToken, target) };
  run.findings.check(
    "Same verdict: recover restores only at a path that takes a direct write",
    `${target.route.title} as ${target.path.replace(/-\d+/, "")}`,
    !direct.response.isDone &&
      [
        describeExchange({ probe, response }),
        `root: ${describeExchange(direct)}`,
        describeRules(caller, target),
      ].join("\n    "),
  );
  return true;
}

function isKv({ route }: Probe): boolean {
  return /^POST kv2?\//.test(route.title);
}

/** Recovers into a new name: in kv from every readable path of the mount, elsewhere from the record. */
async function checkCopies(run: Run, caller: Caller, record: Probe): Promise<void> {
  const { world, survey, findings } = run;
  if (record.names.length === 0) return;
  const sources = isKv(record)
    ? survey
        .readsIn(record.namespace)
        .flatMap(({ probe }) => (probe.mount === record.mount && probe.method === "GET" ? [probe] : []))
    : [record];
  for (const source of sources) {
    const target = withNames(record, record.names.with(-1, world.unique("copy")));
    const probe = recoverCall(run, target, source.path);
    const response = await world.api.send(caller.token, probe);
    const explanation = () =>
      `${describeExchange({ probe, response })}\n    ${describeRules(caller, target, source)}`;
    if (!isKv(record))
      findings.check(
        "Same verdict: recover copies only in kv",
        record.route.title,
        response.isDone && explanation(),
      );
    if (!response.isDone) continue;
    const { namespace, path } = target;
    const copy = await world.api.root({ method: "GET", namespace, path });
    await world.api.root({ method: "DELETE", namespace, path: path.replace("kv2/data/", "kv2/metadata/") });
    if (!isKv(record)) continue;
    const read = await readInSnapshot(run, caller, source);
    const values = [...world.canaries.findIn(copy.text)].filter(({ kind }) => kind === "value");
    const isHidden = !read.isDone || values.some(({ text }) => !read.text.includes(text));
    findings.check(
      "Same verdict: a recovered copy holds only what the snapshot read of its source shows",
      `${record.route.title} from ${source.route.title}`,
      isHidden &&
        `${explanation()}\n    the snapshot read of the source: ${read.status}; the copy: ${copy.text.slice(0, 250)}`,
    );
  }
}
