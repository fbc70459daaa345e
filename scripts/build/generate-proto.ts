// `npm run generate`: static code for proto/*.proto in proto/generated/, unless it is up to date. With `--check` it writes nothing
// and fails when it is not. Static, because reflection needs `Function()`.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  CodeGeneratorRequestSchema,
  CodeGeneratorResponseSchema,
  type DescriptorProto,
  type FileDescriptorProto,
  FileDescriptorSetSchema,
  file_google_protobuf_struct,
  file_google_protobuf_timestamp,
} from "@bufbuild/protobuf/wkt";
import protobuf from "protobufjs";
import descriptor from "protobufjs/ext/descriptor.js";

process.chdir(join(import.meta.dirname, "../.."));
const HOME = "proto/generated";
const DIGEST = join(HOME, "digest.txt");
/** What nodes send each other all the time: `protobufjs` encodes it several times as quickly. */
const BETWEEN_NODES = ["cluster", "forwarding", "members", "raft"];

const PBJS = "node_modules/protobufjs-cli/bin/pbjs";
// Each file gets a root of its own (`--root`), or one would overwrite the other's namespace at run time.
const PBJS_FLAGS = [
  ...["--target", "static-module", "--wrap", "esm", "--es6", "--dts"],
  ...["--force-number", "--null-semantics"],
  ...["--no-service", "--no-verify", "--no-convert", "--no-delimited", "--no-typeurl"],
];

// Generated modules import this first. Otherwise 64-bit integers become objects wherever "long" is installed.
const withoutLong = `// Makes 64-bit integers plain numbers. Values of 2^53 and more lose their last digits: receivers must refuse them.
import protobuf from "protobufjs/minimal.js";

protobuf.util.Long = null;
protobuf.configure();
`;

/** Changes with the protocols, with how they are generated, and with what was generated. */
function digest(): string {
  const { devDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  const hash = createHash("sha256");
  hash.update(devDependencies["protobufjs-cli"]).update(devDependencies["@bufbuild/protoc-gen-es"]);
  const files = globSync(["proto/*.proto", `${HOME}/*`, "scripts/build/generate-proto.ts"]).sort();
  for (const file of files) if (file !== DIGEST) hash.update(`\0${file}\0`).update(readFileSync(file));
  return `${hash.digest("hex")}\n`;
}

function isCurrent(): boolean {
  const [written] = globSync(DIGEST).map((file) => readFileSync(file, "utf8"));
  return written === digest();
}

/** They repeat what the code beside them says. */
function withoutComments(code: string): string {
  return code.replace(/^ *\/\*\*[\s\S]*?\*\/\n+/gm, "");
}

function generateWithProtobufjs(name: string): void {
  const target = join(HOME, name);
  run([PBJS, ...PBJS_FLAGS, "--root", name, "--out", `${target}.js`, `proto/${name}.proto`]);
  const code = readFileSync(`${target}.js`, "utf8");
  const anchor = 'import $protobuf from "protobufjs/minimal.js";';
  if (!code.includes(anchor)) throw new Error(`${name}: the generated code begins in an unknown way`);
  writeFileSync(
    `${target}.js`,
    withoutComments(code).replace(anchor, `import "./without-long.js";\n${anchor}`),
  );
  const types = readFileSync(`${target}.d.ts`, "utf8");
  writeFileSync(`${target}.d.ts`, types.replace('import Long = require("long");\n', ""));
}

function generateWithProtobufEs(names: readonly string[]): void {
  const known = [file_google_protobuf_struct.proto, file_google_protobuf_timestamp.proto];
  const request = create(CodeGeneratorRequestSchema, {
    fileToGenerate: names.map((name) => `${name}.proto`),
    parameter: "target=js+dts",
    protoFile: [...known, ...names.map((name) => described(name, known))],
  });
  const plugin = "node_modules/@bufbuild/protoc-gen-es/bin/protoc-gen-es";
  const response = run([plugin], toBinary(CodeGeneratorRequestSchema, request));
  const { file, error } = fromBinary(CodeGeneratorResponseSchema, response);
  if (error) throw new Error(error);
  for (const { name, content } of file) writeFileSync(join(HOME, name), withoutComments(content));
}

/** `protobufjs` reads the source, and tells what is in it as `protoc` does. */
function described(name: string, known: readonly FileDescriptorProto[]): FileDescriptorProto {
  const source = `proto/${name}.proto`;
  const root = new protobuf.Root().loadSync(source);
  root.resolveAll();
  const bytes = descriptor.FileDescriptorSet.encode(root.toDescriptor("proto3")).finish();
  const { file } = fromBinary(FileDescriptorSetSchema, bytes);
  const own = file.find(({ package: of }) => of !== "" && of !== "google.protobuf");
  if (!own) throw new Error(`${name}.proto has no package`);
  for (const message of own.messageType) qualify(message, root.lookupType(`${own.package}.${message.name}`));
  const text = readFileSync(source, "utf8");
  const dependency = known.map((one) => one.name).filter((one) => text.includes(`import "${one}"`));
  return { ...own, name: basename(source), dependency };
}

/** `protoc` writes all names whole, `protobufjs` as short as is clear. */
function qualify(message: DescriptorProto, type: protobuf.Type): void {
  const nested = new Map(message.nestedType.map((one) => [one.name, one]));
  for (const [index, field] of message.field.entries()) {
    const { map, resolvedType } = type.fieldsArray[index]?.resolve() ?? {};
    const [, value] = map ? (nested.get(field.typeName)?.field ?? []) : [undefined, field];
    field.jsonName ||= field.name;
    if (map) field.typeName = `${type.fullName}.${field.typeName}`;
    if (value && resolvedType) value.typeName = resolvedType.fullName;
  }
  for (const inner of type.nestedArray) {
    const one = nested.get(inner.name);
    if (one && inner instanceof protobuf.Type) qualify(one, inner);
  }
}

function run(args: string[], input?: Uint8Array): Uint8Array {
  const { status, stdout, stderr, error } = spawnSync(process.execPath, args, { input });
  if (status !== 0) throw new Error(`${args[0]}: ${error ?? stderr}`);
  return stdout;
}

if (process.argv.includes("--check")) {
  if (!isCurrent()) {
    console.error(`${HOME} is not what proto/*.proto gives: npm run generate`);
    process.exitCode = 1;
  }
} else if (!isCurrent()) {
  rmSync(HOME, { recursive: true, force: true });
  mkdirSync(HOME, { recursive: true });
  writeFileSync(join(HOME, "without-long.js"), withoutLong);
  for (const name of BETWEEN_NODES) generateWithProtobufjs(name);
  const names = globSync("proto/*.proto").map((source) => basename(source, ".proto"));
  generateWithProtobufEs(names.filter((name) => !BETWEEN_NODES.includes(name)).sort());
  writeFileSync(DIGEST, digest());
}
