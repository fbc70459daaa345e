// Seeded mutation of valid inputs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "#test/seeded-random.ts";
import { firstSeed, seedCount } from "#test/seeds.ts";

const RUNS = seedCount(400, "FUZZ_RUNS");
const SEED = firstSeed("FUZZ_SEED");
/** CPU time, so that a busy machine does not fail the test. Inputs stay below about 100 KB. */
const MAX_CPU_MS = 5000;
const MEASURABLE_MS = 150;
const SYNTAX = Buffer.from("{}[]()<>\"'`\\/,;:=#&*!%$|.- \t\r\n\x00\x7f\x80\xff", "latin1");

type Random = ReturnType<typeof seededRandom>;

export interface FuzzTarget {
  readonly samples: readonly (string | Uint8Array)[];
  readonly parse: (input: Buffer<ArrayBuffer>) => unknown;
  /** The error by which the parser rejects input. Any other is a crash. */
  readonly rejectsWith?: new (
    ...given: never[]
  ) => Error;
}

export function fuzz(name: string, target: FuzzTarget): void {
  test(`${name}: mutated input causes no crash or hang`, async () => {
    for (const sample of target.samples) await target.parse(Buffer.from(sample));
    for (const { input, place } of mutationsOf(target.samples))
      assert.ok((await cpuMsOf(target, input, place)) < MAX_CPU_MS, `too slow at ${place}`);
  });

  test(`${name}: time grows linearly with the input`, async () => {
    const random = seededRandom(SEED);
    for (let run = 0; run < RUNS / 100; run++) {
      const sample = Buffer.from(target.samples[run % target.samples.length] ?? "");
      const at = random.below(sample.length);
      const span =
        random.below(3) === 0 ? syntaxByte(random) : sample.subarray(at, at + 1 + random.below(24));
      const place = `seed ${SEED}, run ${run}: ${shown(span)} repeated after ${shown(sample.subarray(0, at))}`;
      const costAt = (bytes: number) => {
        const repeated = Buffer.concat(Array(Math.ceil(bytes / span.length)).fill(span));
        return cpuMsOf(target, Buffer.concat([sample.subarray(0, at), repeated, sample.subarray(at)]), place);
      };
      assert.ok(await isLinear(costAt), `superlinear at ${place}`);
    }
  });
}

/** @param compare asserts that the results are equal, and returns false if there is nothing to compare */
export function fuzzAgainst(
  name: string,
  samples: FuzzTarget["samples"],
  compare: (input: Buffer<ArrayBuffer>) => boolean | Promise<boolean>,
): void {
  test(name, async () => {
    let compared = 0;
    for (const { input, place } of mutationsOf(samples)) {
      try {
        if (await compare(input)) compared++;
      } catch (error) {
        throw new Error(place, { cause: error });
      }
    }
    assert.ok(compared > RUNS / 100, `only ${compared} inputs were compared`);
  });
}

/** 16 times the input takes 256 times as long if the cost is quadratic. Retries rule out a GC pause. */
async function isLinear(costAt: (bytes: number) => Promise<number>): Promise<boolean> {
  for (let attempt = 0; attempt < 3; attempt++) {
    const large = await costAt(48 * 1024);
    if (large < MEASURABLE_MS || large < 80 * (await costAt(3 * 1024))) return true;
  }
  return false;
}

async function cpuMsOf({ parse, rejectsWith }: FuzzTarget, input: Buffer<ArrayBuffer>, place: string) {
  const before = process.threadCpuUsage();
  try {
    await parse(input);
  } catch (error) {
    const isRejection = rejectsWith && error instanceof rejectsWith && !/call stack/.test(error.message);
    if (!isRejection) throw new Error(place, { cause: error });
  }
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}

function* mutationsOf(samples: FuzzTarget["samples"]) {
  const random = seededRandom(SEED);
  for (let run = 0; run < RUNS; run++) {
    let input = Buffer.from(samples[run % samples.length] ?? assert.fail("no samples"));
    for (let count = random.below(4); count >= 0; count--) input = mutated(input, random);
    yield { input, place: `seed ${SEED}, run ${run}: ${shown(input)}` };
  }
}

function shown(input: Buffer): string {
  return JSON.stringify(input.toString("latin1", 0, 400));
}

function syntaxByte(random: Random): Buffer {
  return Buffer.of(SYNTAX[random.below(SYNTAX.length)] ?? 0);
}

function mutated(input: Buffer, random: Random): Buffer<ArrayBuffer> {
  const at = random.below(input.length + 1);
  const span = input.subarray(at, at + 1 + random.below(12));
  const splice = (removed: number, added: Uint8Array) =>
    Buffer.concat([input.subarray(0, at), added, input.subarray(at + removed)]);
  const syntax = syntaxByte(random);
  // Long repetitions expose deep recursion and superlinear time.
  if (random.below(60) === 0) return splice(0, Buffer.concat(Array(2000).fill(span)));
  const other = random.below(input.length + 1);
  const edits = [
    () => splice(1, random.bytes(1)),
    () => splice(1, Uint8Array.of((span[0] ?? 0) ^ (1 << random.below(8)))),
    () => splice(1, syntax),
    () => splice(0, syntax),
    () => splice(span.length, new Uint8Array()),
    () => splice(0, input.subarray(other, other + span.length)),
    () => splice(input.length, new Uint8Array()),
  ];
  return edits[random.below(edits.length)]?.() ?? assert.fail();
}
