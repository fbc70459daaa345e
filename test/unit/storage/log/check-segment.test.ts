import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { findSegmentDamage } from "#storage/log/check-segment.ts";
import { ACK_SLOT_OFFSETS, segmentName } from "#storage/log/format/layout.ts";
import { DEFAULT_LOG_LIMITS } from "#storage/log/log-limits.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";

const LIMITS = { ...DEFAULT_LOG_LIMITS, segmentBytes: 2 << 20, entryBytes: 1 << 20 };
/** Records within a step of the check, across two steps, and larger than one. */
const SIZES = [10, 3000, 200_000, 100_000, 400_000, 10];

function aSegment(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-segment-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const log = SegmentedLog.open({ disk: new NodeDisk(), directory, limits: LIMITS });
  for (const [at, bytes] of SIZES.entries())
    log.write([{ entries: [{ index: at + 1, term: 1, kind: "data", data: new Uint8Array(bytes).fill(7) }] }]);
  const offsets = SIZES.map((_, at) => (log.state.locate(at + 1)?.recordPosition ?? 0) % 2 ** 26);
  log.close();
  const check = (isContinued = false) =>
    findSegmentDamage({ directory, segment: 1, isContinued, pause: async () => {} });
  return { path: join(directory, segmentName(1)), offsets, check };
}

test("an intact segment has no damage, whatever follows its acknowledged end", async (t) => {
  const { path, check } = aSegment(t);
  writeFileSync(path, readFileSync(path).fill(9, 1 << 20));
  assert.equal(await check(), undefined);
});

test("a flipped bit in the header, a slot or any record is found at its offset", async (t) => {
  const { path, offsets, check } = aSegment(t);
  const bytes = readFileSync(path);
  const places = [
    ...[0, ...ACK_SLOT_OFFSETS].map((offset) => [offset, 20] as const),
    // The marker, the length and the body.
    ...offsets.flatMap((offset) => [0, 112, 130].map((at) => [offset, at] as const)),
  ];
  for (const [offset, at] of places) {
    writeFileSync(path, bytes.with(offset + at, bytes.readUInt8(offset + at) ^ 0x40));
    const damage = await check();
    assert.deepEqual([damage?.file, damage?.offset], [path, offset], `byte ${at}`);
  }
});

test("a segment that is outdated, truncated or missing is damaged", async (t) => {
  const { path, offsets, check } = aSegment(t);
  assert.match((await check(true))?.finding ?? "", /lacks its last records/);
  truncateSync(path, offsets.at(-1));
  assert.match((await check())?.finding ?? "", /no record here/);
  rmSync(path);
  assert.match((await check())?.finding ?? "", /the file is missing/);
});
