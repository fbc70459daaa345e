import assert from "node:assert/strict";
import { test } from "node:test";
import { totpEngine } from "#engines/totp/totp-engine.ts";
import { decodeBase32 } from "#lib/base/base32.ts";
import { codeOf, stepAt } from "#sdk/framework/totp/one-time-code.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { foreignTool, runTool } from "../../../compatibility/foreign-tool.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";
import { currentCode, RFC_KEYS, withKey, withTotp } from "./totp-stage.ts";

runEngineContract({
  name: "totp",
  engine: totpEngine,
  mount: { path: "totp/", type: "totp" },
  samples: { name: "k", key: RFC_KEYS.SHA1, issuer: "Example", account_name: "me", code: "000000" },
  async prepare(core) {
    await core.post("totp/keys/k", { key: RFC_KEYS.SHA1 });
  },
});

// RFC 6238, appendix B.
const VECTORS = [
  [59, "94287082", "46119246", "90693936"],
  [1111111109, "07081804", "68084774", "25091201"],
  [1111111111, "14050471", "67062674", "99943326"],
  [1234567890, "89005924", "91819424", "93441116"],
  [2000000000, "69279037", "90698825", "38618901"],
  [20000000000, "65353130", "77737706", "47863826"],
] as const;

test("codes are those of RFC 6238", () => {
  for (const [seconds, ...expected] of VECTORS) {
    const codes = (["SHA1", "SHA256", "SHA512"] as const).map((algorithm) => {
      const settings = { algorithm, digits: 8, periodSeconds: 30 } as const;
      const secret = decodeBase32(RFC_KEYS[algorithm]);
      assert.ok(secret);
      return codeOf(secret, stepAt(seconds * 1000, settings), settings);
    });
    assert.deepEqual(codes, expected, String(seconds));
  }
});

const oathtool = foreignTool("oathtool", ["--version"]);

test("oathtool computes the same codes", { skip: oathtool.skip }, async () => {
  const core = await withTotp();
  for (const [algorithm, digits, period] of [
    ["SHA1", 6, 30],
    ["SHA256", 8, 60],
    ["SHA512", 6, 45],
  ] as const) {
    const { data } = await core.post("totp/keys/k", {
      generate: true,
      issuer: "Example",
      account_name: "me",
      algorithm,
      digits,
      period,
    });
    const secret = new URL(data.url).searchParams.get("secret") ?? "";
    const time = `@${START_MS / 1000}`;
    const options = [
      `--totp=${algorithm}`,
      `--digits=${digits}`,
      `--time-step-size=${period}s`,
      `--now=${time}`,
    ];
    const expected = await runTool("oathtool", ["--base32", ...options, secret]);
    assert.equal(await currentCode(core), expected.trim());
  }
});

test("a code is accepted once, by every thread and after a restart", async () => {
  const core = await withKey();
  const code = await currentCode(core);
  assert.deepEqual((await core.post("totp/code/k", { code })).data, { valid: true });
  const used = "code already used; wait until the next time period";
  assert.deepEqual((await core.post("totp/code/k", { code })).errors, [used]);
  assert.deepEqual((await core.anotherThread().post("totp/code/k", { code })).errors, [used]);
  const later = await core.restarted();
  assert.deepEqual((await later.post("totp/code/k", { code })).errors, [used]);
});

test("of clients that use a code at once, one succeeds", async () => {
  const core = await withKey();
  const code = await currentCode(core);
  const responses = await Promise.all(Array.from({ length: 5 }, () => core.post("totp/code/k", { code })));
  assert.deepEqual(responses.map(({ status }) => status).sort(), [200, 400, 400, 400, 400]);
});

test("CVE-2025-6014, CVE-2025-55000: a used code with blanks or other digits in it stays used", async () => {
  const core = await withKey();
  const code = await currentCode(core);
  await core.post("totp/code/k", { code });
  const fullwidth = [...code].map((digit) => String.fromCodePoint(0xff10 + Number(digit))).join("");
  for (const other of [
    ` ${code}`,
    `${code}\n`,
    `${code.slice(0, 3)} ${code.slice(3)}`,
    fullwidth,
    `0${code}`,
  ]) {
    assert.equal((await core.post("totp/code/k", { code: other })).status, 400);
  }
});

test("the codes of the neighbouring periods are valid, unless skew is 0", async () => {
  for (const [skew, seconds, valid] of [
    [1, 30, true],
    [1, 60, false],
    [0, 30, false],
    [0, 0, true],
  ] as const) {
    const core = await withKey({ skew });
    const code = await currentCode(core);
    core.clock.advanceSeconds(seconds);
    assert.deepEqual((await core.post("totp/code/k", { code })).data, { valid }, `${skew} ${seconds}`);
  }
});

test("writing the same key again does not revive a used code", async () => {
  const core = await withKey();
  const code = await currentCode(core);
  await core.post("totp/code/k", { code });
  await core.post("totp/keys/k", { key: RFC_KEYS.SHA1 });
  assert.equal((await core.post("totp/code/k", { code })).status, 400);
});

test("a new key in the place of another one is told of: devices have the old one", async () => {
  const core = await withTotp();
  const make = () => core.post("totp/keys/k", { generate: true, issuer: "Shop", account_name: "me" });
  assert.deepEqual((await make()).warnings, []);
  assert.match((await make()).warnings.join(), /^The previous key was replaced/);
});

test("an otpauth:// URL says everything of a key", async () => {
  const core = await withTotp();
  const url = `otpauth://totp/Big%20Shop:me@example.org?secret=${RFC_KEYS.SHA256}&algorithm=SHA256&digits=8&period=60`;
  const copiedFromHtml = url.replaceAll("&", "&amp;");
  const copiedFromJson = url.replaceAll("&", "\\u0026");
  for (const copy of [url, copiedFromHtml, copiedFromJson, url.replace("digits", "Digits")]) {
    assert.equal((await core.post("totp/keys/k", { url: copy })).status, 204);
    assert.deepEqual((await core.get("totp/keys/k")).data, {
      issuer: "Big Shop",
      account_name: "me@example.org",
      period: 60,
      algorithm: "SHA256",
      digits: 8,
    });
  }
});

test("keys are accepted as services print them", async () => {
  const core = await withKey();
  const expected = await currentCode(core);
  for (const key of ["gezd gnbv gy3t qojq gezd gnbv gy3t qojq", `${RFC_KEYS.SHA1}========`]) {
    await core.post("totp/keys/other", { key });
    assert.equal(await currentCode(core, "other"), expected);
  }
});

test("rejections name the parameter and its rule", async () => {
  const core = await withTotp();
  const generate = { generate: true, issuer: "Example", account_name: "me" };
  for (const [body, expected] of [
    [{}, /key value is required/],
    [{ key: "not base32!" }, /invalid key value/],
    [{ key: "ABC" }, /invalid key value/],
    [{ ...generate, key: RFC_KEYS.SHA1 }, /key should not be passed/],
    [{ ...generate, issuer: "" }, /issuer value is required/],
    [{ ...generate, account_name: "" }, /account_name value is required/],
    [{ ...generate, digits: 7 }, /digits value can only be 6 or 8/],
    [{ ...generate, period: 0 }, /period value must be/],
    [{ ...generate, skew: 2 }, /skew value must be 0 or 1/],
    [{ ...generate, algorithm: "MD5" }, /algorithm value must be/],
    [{ ...generate, key_size: 0 }, /key_size value must be/],
    [{ ...generate, qr_size: -1 }, /qr_size value must be/],
    [{ ...generate, qr_size: 20 }, /qr_size value is too small/],
    [{ ...generate, account_name: "a".repeat(3000) }, /does not fit into a QR code/],
    [{ url: "https://example.org" }, /must begin with otpauth/],
    [{ url: "otpauth://hotp/a?secret=MFRGG" }, /hotp/],
    [{ url: "otpauth://totp/a" }, /url has no secret/],
  ] as const) {
    const { status, errors } = await core.post("totp/keys/k", body as never);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", expected);
  }
  assert.equal((await core.get("totp/keys/k")).status, 404);
});
