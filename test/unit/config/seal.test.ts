import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { decodeAesKeyFile } from "#lib/crypto/aes-key-text.ts";
import { accept, decide, lines, MINIMAL } from "./decide.ts";

const HEX = "00112233445566778899aabbccddeeff".repeat(2);
const STATIC = `seal "static" { current_key = "${HEX}" current_key_id = "a" }`;
const TRANSIT = 'seal "transit" { address = "https://p:8200" token = "t" key_name = "k" }';

describe("which seal is in charge", () => {
  test("Shamir's, when nobody says", () => assert.deepEqual(accept(MINIMAL).seal, { type: "shamir" }));

  test("the enabled block; a disabled one is what the cluster moves away from", () => {
    const config = accept(`${MINIMAL}${TRANSIT}\n${STATIC.replace("{", "{ disabled = true ")}`);
    assert.equal(config.seal.type, "transit");
    assert.equal(config.formerSeals[0]?.options.type, "static");
    assert.deepEqual(
      [config.seals[0]?.path, config.formerSeals[0]?.path],
      ["seal[transit]", "seal[static, disabled]"],
    );
  });

  test("one disabled block alone means: back to Shamir", () => {
    const config = accept(`${MINIMAL}${TRANSIT.replace("{", '{ disabled = "true" ')}`);
    assert.equal(config.seal.type, "shamir");
    assert.equal(config.formerSeals[0]?.options.type, "transit");
  });

  test("from one transit to another, the variables belong to the one in charge", () => {
    const old = 'seal "transit" { disabled = true address = "https://old:1" token = "old" key_name = "old" }';
    const environment = { VAULT_TRANSIT_SEAL_KEY_NAME: "new", VAULT_TRANSIT_SEAL_TOKEN: "new" };
    const { seal, formerSeals } = accept(`${MINIMAL}${TRANSIT}\n${old}`, { environment });
    const previousSeal = formerSeals[0]?.options;
    assert.ok(seal.type === "transit" && previousSeal?.type === "transit");
    assert.deepEqual([seal.keyName, previousSeal.keyName], ["new", "old"]);
    assert.equal(previousSeal.address, "https://old:1");
  });

  test("VAULT_SEAL_TYPE picks among the blocks and warns about those it passes over", () => {
    const inputs = { environment: { VAULT_SEAL_TYPE: "static" } };
    const { config, warnings } = decide(`${MINIMAL}${TRANSIT}\n${STATIC}`, inputs);
    assert.equal(config?.seal.type, "static");
    assert.deepEqual(lines(warnings), ["a.hcl:3: seal: has no effect: VAULT_SEAL_TYPE selects another seal"]);
  });

  test("VAULT_SEAL_TYPE without a block takes everything from the environment", () => {
    const environment = {
      VAULT_SEAL_TYPE: "transit",
      VAULT_ADDR: "https://p:8200",
      VAULT_TOKEN: "t",
      VAULT_TRANSIT_SEAL_KEY_NAME: "k",
    };
    const { seal } = accept(MINIMAL, { environment });
    assert.ok(seal.type === "transit");
    assert.deepEqual([seal.address, seal.keyName, seal.mountPath], ["https://p:8200", "k", "transit"]);
  });

  test("VAULT_SEAL_TYPE of an unknown kind rejects the start", () => {
    const { errors } = decide(MINIMAL, { environment: { BAO_SEAL_TYPE: "magic" } });
    assert.match(lines(errors)[0] ?? "", /^environment:BAO_SEAL_TYPE: seal: type "magic" is not supported/);
  });
});

describe("several seals", () => {
  const several = `seal "awskms" { name = "west" priority = 2 kms_key_id = "w" region = "us-west-2" }
    seal "awskms" { name = "east" priority = 1 kms_key_id = "e" region = "us-east-1" }
    seal "transit" { priority = "3" address = "https://p:8200" token = "t" key_name = "k" }`;

  test("are in the order of their priorities, named by their types unless told", () => {
    const { seals } = accept(`${MINIMAL}enable_multiseal = true\n${several}`);
    assert.deepEqual(
      seals.map(({ name }) => name),
      ["east", "west", "transit"],
    );
  });

  test("have variables of their own; one without a name only fills gaps of two that are alike", () => {
    const environment = {
      VAULT_AWSKMS_SEAL_KEY_ID: "of nobody",
      VAULT_AWSKMS_SEAL_KEY_ID_west: "of west",
      AWS_ROLE_ARN: "arn:aws:iam::1:role/r",
      AWS_WEB_IDENTITY_TOKEN_FILE: "/token",
      VAULT_TRANSIT_SEAL_KEY_NAME: "of-transit",
    };
    const { seals } = accept(`${MINIMAL}${several}`, { environment });
    const [east, west, transit] = seals.map(({ options }) => options);
    assert.ok(east?.type === "awskms" && west?.type === "awskms" && transit?.type === "transit");
    assert.deepEqual([east.keyId, west.keyId, transit.keyName], ["e", "of west", "of-transit"]);
    assert.equal(east.credentials.webIdentity?.tokenFile, "/token");
  });
});

describe("a static key", () => {
  const bytes = Uint8Array.fromHex(HEX);

  test("is read from hexadecimal, both base64 alphabets or the bytes themselves", () => {
    const texts = [
      HEX,
      HEX.toUpperCase(),
      bytes.toBase64(),
      bytes.toBase64({ alphabet: "base64url", omitPadding: true }),
    ];
    for (const text of [...texts, ...texts.map((one) => `${one}\n`)]) {
      assert.deepEqual(decodeAesKeyFile(utf8(text)), bytes, text);
      assert.deepEqual(decodeAesKeyFile(Buffer.from(`\ufeff${text}`, "utf16le")), bytes, text);
    }
    assert.deepEqual(decodeAesKeyFile(bytes), bytes);
  });

  test("of another length or alphabet is none", () => {
    for (const text of ["", HEX.slice(1), `${HEX}0`, "g".repeat(64), "!".repeat(44), "é".repeat(32)]) {
      assert.equal(decodeAesKeyFile(utf8(text)), undefined, text);
    }
  });

  test("that is a pass phrase of 32 letters is rejected before the start", () => {
    const { errors } = decide(
      `${MINIMAL}seal "static" { current_key = "${"x".repeat(32)}" current_key_id = "a" }`,
    );
    assert.match(lines(errors)[0] ?? "", /current_key: must be 32 bytes as 64 hexadecimal digits or base64/);
  });

  test("may stand in a file, or in a variable of any name", () => {
    const text = `${MINIMAL}seal "static" { current_key = "file:///run/key" current_key_id = "b" previous_key = "env://OLD_KEY" previous_key_id = "a" }`;
    const { seal } = accept(text, { environment: { OLD_KEY: HEX } });
    assert.ok(seal.type === "static");
    assert.deepEqual(seal.current, { id: "b", key: { kind: "file", path: "/run/key" } });
    assert.ok(seal.previous?.key.kind === "value");
    assert.equal(utf8Text(seal.previous.key.secret.reveal()), HEX);
  });
});

describe("how the transit seal proves itself", () => {
  const withAuth = (auth: string): string =>
    `${MINIMAL}seal "transit" { address = "https://p:8200" key_name = "k"\n${auth} }`;

  test("by a token file, read when needed", () => {
    const { seal } = accept(withAuth('token_file = "/run/token"'));
    assert.ok(seal.type === "transit");
    assert.deepEqual(seal.login, { method: "token", token: { kind: "file", path: "/run/token" } });
  });

  test("through a local proxy, without a token", () => {
    for (const address of ["http://127.0.0.1:8100", "unix:///run/agent.sock", "https://localhost/vault"]) {
      const { config, warnings } = decide(
        `${MINIMAL}seal "transit" { address = "${address}" key_name = "k" }`,
      );
      assert.ok(config?.seal.type === "transit");
      assert.deepEqual([config.seal.address, config.seal.login], [address, { method: "none" }]);
      assert.match(lines(warnings).join(), /token: is not set/);
    }
  });

  test("by AppRole, with or without a secret id", () => {
    const { seal } = accept(
      withAuth('auth "approle" { mount_path = "auth/ci/" role_id = "r" secret_id_file = "/s" }'),
    );
    assert.ok(seal.type === "transit" && seal.login.method === "approle");
    assert.equal(seal.login.mountPath, "ci");
    assert.deepEqual(seal.login.secretId, { kind: "file", path: "/s" });
    const bare = accept(withAuth('auth "approle" { role_id_file = "/r" }')).seal;
    assert.ok(
      bare.type === "transit" && bare.login.method === "approle" && bare.login.secretId === undefined,
    );
  });

  test("by a user's password", () => {
    const { seal } = accept(withAuth('auth "userpass" { username = "seal" password = "env://PASS" }'), {
      environment: { PASS: "horse" },
    });
    assert.ok(seal.type === "transit" && seal.login.method === "userpass");
    assert.equal(seal.login.mountPath, "userpass");
    assert.ok(seal.login.password.kind === "value");
    assert.equal(utf8Text(seal.login.password.secret.reveal()), "horse");
  });

  test("a client's VAULT_TOKEN does not push a login aside, the seal's own variable does", () => {
    const text = withAuth('auth "userpass" { username = "u" password = "p" }');
    const general = accept(text, { environment: { VAULT_TOKEN: "t" } }).seal;
    assert.ok(general.type === "transit" && general.login.method === "userpass");
    const own = accept(text, { environment: { VAULT_TRANSIT_SEAL_TOKEN: "t" } }).seal;
    assert.ok(own.type === "transit" && own.login.method === "token");
  });

  test("believing any certificate is said aloud", () => {
    const { warnings } = decide(withAuth('token = "t" tls_skip_verify = true'));
    assert.deepEqual(lines(warnings), [
      "a.hcl:4: seal.transit.tls_skip_verify: lets any server at this address handle the root key",
    ]);
  });
});

describe("the key of a KMIP server", () => {
  const block = `seal "kmip" { endpoint = "keys" kms_key_id = "7" client_cert = "c" client_key = "k" }`;

  test("is named as for OpenBao, by the file or its variables", () => {
    const environment = { BAO_KMIP_TIMEOUT: "3", BAO_KMIP_TLS12_CIPHERS: "TLS_AES_128_GCM_SHA256" };
    const { seal } = accept(`${MINIMAL}${block}`, { environment });
    assert.ok(seal.type === "kmip");
    assert.deepEqual([seal.endpoint, seal.keyId, seal.timeoutMs], [{ host: "keys", port: 5696 }, "7", 3000]);
    assert.match(seal.ciphers ?? "", /^TLS_AES_128_GCM_SHA256:/);
  });

  test("is an AES key: what RSA would need is rejected before the start", () => {
    const wrong = block.replace("client_key", 'encrypt_alg = "RSA_OAEP_SHA256" client_token');
    const { errors } = decide(`${MINIMAL}${wrong}`);
    const said = lines(errors).join("\n");
    assert.match(said, /encrypt_alg: must be AES_GCM/);
    assert.match(said, /client_key: is required/);
  });
});

test("a transit seal takes several addresses, and a comma in a path separates none", () => {
  const addressesOf = (hcl: string) => {
    const seal = decide(MINIMAL + TRANSIT.replace('"https://p:8200"', hcl)).config?.seal;
    return seal?.type === "transit" ? [seal.address, ...(seal.otherAddresses ?? [])] : undefined;
  };
  for (const hcl of ['["https://a:1", "https://b:1"]', '"https://a:1, https://b:1"'])
    assert.deepEqual(addressesOf(hcl), ["https://a:1", "https://b:1"]);
  assert.deepEqual(addressesOf('"https://a:1/x,y"'), ["https://a:1/x,y"]);
  for (const hcl of ["[]", '["https://a:1", "b:1"]', '"https://a,b"', '"https://a:1,ftp://b:1"'])
    assert.equal(addressesOf(hcl), undefined, hcl);
});
