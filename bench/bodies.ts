// One node gets many bodies of 28 MiB at once: the memory that it takes, and how long others wait for their reads meanwhile.
// `npm run bench -- bodies [--quick] [--json FILE] [--count N] [--only kv|transit] [--directory D]`. Exits 1 when a gate is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { manyPlaintexts, manyTexts, postWatched } from "#test/large-bodies/large-posts.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport, rounded } from "./report/report.ts";

/** A usual limit of a container. */
const MAX_MIB = 512;

const options = readOptions({
  quick: false,
  json: "",
  count: undefined as number | undefined,
  only: "",
  directory: tmpdir(),
});
const { quick: isQuick, json } = options;
const counts = isQuick ? [10] : [10, 40];
const scratch = mkdtempSync(join(options.directory, "coffer-bench-bodies-"));
const report = newReport("bodies", {});
const [texts, plaintexts] = [manyTexts(), manyPlaintexts()];

interface Case {
  readonly name: string;
  readonly path: string;
  readonly body: Buffer;
  readonly token: (server: UnsealedServer) => Promise<string> | string;
}

const CASES: readonly Case[] = [
  { name: "kv, root token", path: "kv/large", body: texts, token: (server) => server.rootToken },
  { name: "kv, token without rights", path: "kv/large", body: texts, token: powerless },
  { name: "kv, invented token", path: "kv/large", body: texts, token: () => "hvs.invented" },
  { name: "transit", path: "transit/encrypt/k", body: plaintexts, token: (server) => server.rootToken },
];

async function powerless({ root }: UnsealedServer): Promise<string> {
  const made = await root.put("/v1/auth/token/create", { policies: ["default"] });
  return made.expect(200).json.auth.client_token;
}

try {
  for (const count of options.count === undefined ? counts : [options.count]) {
    for (const one of CASES) if (one.name.startsWith(options.only)) await measure(one, count);
  }
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/** Each on a server of its own: memory that another case has taken would count. */
async function measure({ name, path, body, token }: Case, count: number): Promise<void> {
  await using server = await UnsealedServer.start({
    requestThreads: 0,
    tls: false,
    folder: mkdtempSync(join(scratch, "node-")),
  });
  const { root, rootToken, process: node } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
  (await root.put("/v1/transit/keys/k", {})).expect(200, 204);
  (await root.put("/v1/kv/small", { a: 1 })).expect(204);
  const posts = { address: node.address, token: await token(server), path, body, count };
  const { peakMiB, readMs, responses, tookMs } = await postWatched(node.pid, posts, {
    token: rootToken,
    path: "kv/small",
  });
  const sorted = readMs.toSorted((a, b) => a - b);
  const at = (part: number) => rounded(sorted[Math.floor((sorted.length - 1) * part)] ?? Number.NaN);
  const statuses = Object.entries(Object.groupBy(responses, ({ status }) => String(status)));
  report.rows.push({
    name: `${count} at once: ${name}`,
    figures: {
      peakMiB: rounded(peakMiB),
      tookMs: rounded(tookMs),
      readP50Ms: at(0.5),
      readP99Ms: at(0.99),
      ...Object.fromEntries(statuses.map(([status, some]) => [`answered${status}`, some?.length ?? 0])),
    },
  });
  report.gates.push(atMost(`${count} at once: ${name}: MiB`, peakMiB, MAX_MIB));
}
