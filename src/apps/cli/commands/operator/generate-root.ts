// `operator generate-root`: generates a root token with a quorum of unseal or recovery keys.

import { decodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { type JsonObject, numberOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { readOneValue } from "../../input/prompt.ts";
import { printData, printField, printValue } from "../../output/print.ts";
import { columns } from "../../output/table.ts";
import { plainText } from "../../output/text.ts";
import { QuorumRoute, type QuorumRoutes, readKey } from "./quorum.ts";

const flags = {
  cancel: switchFlag("Cancel the attempt and discard the keys that were entered."),
  decode: textFlag('Decode the encoded token with -otp; "-" reads it from standard input.'),
  "generate-otp": switchFlag("Generate a one-time password for -init."),
  init: switchFlag("Start an attempt. Without -otp and -pgp-key, the server generates a one-time password."),
  nonce: textFlag("Nonce of the attempt, as printed by -init."),
  otp: textFlag("One-time password, for -init and -decode."),
  "pgp-key": textFlag("File with the public PGP key used to encrypt the token, for -init."),
  status: switchFlag("Show the progress of the attempt."),
};

type GenerateRootCall = Call<typeof flags>;

const routes: QuorumRoutes = {
  bare: {
    status: "sys/generate-root/attempt",
    update: "sys/generate-root/update",
    verify: "",
    backup: "",
  },
  enveloped: {
    status: "sys/generate-root-token/attempt",
    update: "sys/generate-root-token/update",
    verify: "",
    backup: "",
  },
};

export const generateRoot = defineCommand({
  summary: "Generate a root token with a quorum of keys",
  usage: "[options] [KEY]",
  description:
    "Generates a root token with a quorum of unseal or recovery keys. Start with -init, then each key holder enters a key. The last one receives the token, which is encoded with the one-time password or encrypted with a PGP key.",
  examples: [
    ["Start, and note the nonce and the one-time password:", "operator generate-root -init"],
    ["Enter a key:", "operator generate-root"],
    ["Decode the token:", "operator generate-root -decode=… -otp=…"],
  ],
  flags,
  async run(call) {
    const { decode, cancel, init } = call.flags;
    if (decode !== undefined) return await decodeRootToken(call, decode, call.flags.otp);
    if (call.flags["generate-otp"]) return await generateOtp(call);
    if (cancel) return await cancelAttempt(call);
    if (call.flags.status) return await printRootStatus(call, await status(call));
    if (init) return await start(call);
    return await submitKey(call);
  },
});

async function status(call: GenerateRootCall): Promise<JsonObject> {
  const what = "Error getting root generation status";
  return await (await QuorumRoute.choose(call, routes, what)).ask({ method: "GET", step: "status" }, what);
}

async function start(call: GenerateRootCall): Promise<undefined> {
  const { otp, "pgp-key": pgpKeyFile } = call.flags;
  if (otp !== undefined && pgpKeyFile !== undefined) throw new CliError("Cannot use -otp with -pgp-key");
  const { readPgpKey } = await import("./pgp-keys.ts");
  const pgpKey = pgpKeyFile === undefined ? "" : await readPgpKey(pgpKeyFile, "pgp-key");
  const what = "Error initializing root generation";
  const route = await QuorumRoute.choose(call, routes, what);
  const started = await route.ask(
    { method: "PUT", step: "status", body: { otp: otp ?? "", pgp_key: pgpKey } },
    what,
  );
  if (otp === undefined && pgpKeyFile === undefined && call.format === "table") {
    call.warn("The OTP below is shown only once. It is needed to decode the token.");
  }
  return await printRootStatus(call, started);
}

async function submitKey(call: GenerateRootCall): Promise<undefined> {
  const route = await QuorumRoute.choose(call, routes, "Error getting root generation status");
  const current = await route.ask({ method: "GET", step: "status" }, "Error getting root generation status");
  if (current.started !== true) {
    throw new CliError(
      `No root generation is in progress. Start one with "${commandLine(`${call.program} operator generate-root -init`, call.target)}".`,
    );
  }
  const question = {
    name: "Unseal Key",
    currentNonce: String(current.nonce ?? ""),
    givenNonce: call.flags.nonce,
  };
  const body = await readKey(call, question);
  return await printRootStatus(
    call,
    await route.ask({ method: "PUT", step: "update", body }, "Error posting unseal key"),
  );
}

async function cancelAttempt(call: GenerateRootCall): Promise<undefined> {
  const what = "Error canceling root token generation";
  const route = await QuorumRoute.choose(call, routes, what);
  await route.ask({ method: "DELETE", step: "status" }, what);
  call.say("Success! Root token generation canceled (if it was started)");
}

async function generateOtp(call: GenerateRootCall): Promise<undefined> {
  const { randomBase62 } = await import("#lib/crypto/random-text.ts");
  // The server returns the length of its root tokens.
  const length = Number((await status(call)).otp_length ?? 0);
  if (!(length > 0 && length < 1024))
    throw new CliError("Error generating OTP: the server returned no valid length", 2);
  const otp = randomBase62(length);
  if (call.format !== "table") return await printValue(call, { otp, otp_length: length }, "fixed");
  return await printField(call, otp, "otp");
}

/** Decodes the token here, so that neither it nor the one-time password is sent: base64, then XOR. */
async function decodeRootToken(
  call: Call<FlagSet>,
  encoded: string,
  otp: string | undefined,
): Promise<undefined> {
  if (encoded === "") throw new CliError("Missing encoded value: use -decode=<string> to supply it");
  if (otp === undefined || otp === "") throw new CliError("Missing otp: use -otp to supply it");
  const text = encoded === "-" ? await readOneValue(call) : encoded;
  const token = decoded(text, otp);
  if (call.format !== "table") return await printValue(call, { token });
  call.say(token);
}

function decoded(text: string, otp: string): string {
  const bare = text.trim().replace(/=+$/, "");
  const bytes = decodeBase64(bare + "=".repeat((4 - (bare.length % 4)) % 4));
  if (bytes === undefined) throw new CliError("Error decoding root token: it is not base64");
  const pad = utf8(otp);
  if (pad.length !== bytes.length) {
    throw new CliError(
      `Error decoding root token: token (${bytes.length} bytes) and OTP (${pad.length} bytes) differ in length`,
    );
  }
  try {
    const token = utf8Text(bytes.map((byte, index) => byte ^ (pad[index] ?? 0)));
    if (/^[\x21-\x7e]+$/.test(token)) return token;
  } catch {
    // Not UTF-8: the password is wrong, as below.
  }
  throw new CliError("Error decoding root token: the OTP does not match this token");
}

async function printRootStatus(call: Call<FlagSet>, status: JsonObject): Promise<undefined> {
  if (!call.isHumanReadable) return await printData(call, status, "fixed");
  const text = (name: string) => plainText(status[name] ?? "");
  const rows: [string, string][] = [
    ["Nonce", text("nonce")],
    ["Started", text("started")],
    ["Progress", `${text("progress")}/${text("required")}`],
    ["Complete", text("complete")],
  ];
  if (text("pgp_fingerprint") !== "") rows.push(["PGP Fingerprint", text("pgp_fingerprint")]);
  const encoded = text("encoded_token") || text("encoded_root_token");
  if (encoded !== "") rows.push(["Encoded Token", encoded]);
  if (text("otp") !== "") rows.push(["OTP", text("otp")]);
  if ((numberOf(status.otp_length) ?? 0) > 0) rows.push(["OTP Length", text("otp_length")]);
  call.terminal.out(columns(rows));
}
