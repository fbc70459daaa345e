// Packages that are built into the program.
import { readFile } from "node:fs/promises";
import * as http from "node:http";
import { builtinModules } from "node:module";
import type { Plugin } from "esbuild";

/**
 * Not installed with Coffer, because most of their size is unused: logins with Azure's accounts (47 MB),
 * builds for other runtimes, and workers.
 */
const NOT_INSTALLED = ["@zip.js/zip.js", "tar-stream", "tedious"];
/**
 * All threads of a server load these: finding some 170 files in each thread took a sixth of a start's CPU time. They are installed
 * as well, since the sources run without being built.
 */
const LOADED_AT_START = [
  "@grpc/grpc-js",
  "@hono/node-server",
  "@noble/ciphers",
  "aws4fetch",
  "croner",
  "hono",
  "jose",
  "level",
  "leven",
  "lru-cache",
  "protobufjs",
  "qr",
  "ws",
];
/** Every agent loads it, and its import of `crypto` would evaluate that module's lazy exports (bundle.ts). */
const LOADED_BY_AGENT = ["bcryptjs"];
const BUILT_IN = [...NOT_INSTALLED, ...LOADED_AT_START, ...LOADED_BY_AGENT];
/** Of what they import: what takes its place. */
const REPLACED: Readonly<Record<string, string>> = {
  // For servers that tell of their connections by gRPC itself.
  "@grpc/proto-loader": "{}",
  "@azure/core-auth": "{}",
  "@azure/identity": "{}",
  "@azure/keyvault-keys": "{}",
  // For logins of Windows' accounts.
  "js-md4": "{}",
  "readable-stream": 'process.getBuiltinModule("stream")',
  // For columns in the character sets of old servers. Names of accounts are UTF-16.
  "iconv-lite":
    '{ decode: (bytes) => bytes.toString("latin1"), encode: (text) => Buffer.from(text, "latin1") }',
};
/** It finds its native library beside its own files. Coffer's pinned copy may not be that of `level`. */
const LEVEL_BINDING = /\/classic-level\/binding\.js$/;
/** An import of all of `node:http` makes Node load its `fetch` for these: 35 ms and 3 MiB. */
const CLASSES_OF_FETCH = ["CloseEvent", "MessageEvent", "WebSocket"];
const HTTP_NAMES = Object.keys(http).filter((name) => name !== "default" && !CLASSES_OF_FETCH.includes(name));
const REQUIRE = /\brequire\((["'])(?:node:)?([\w/]+)\1\)/g;

/** They, and what they import themselves. */
export function isBuiltIn(name: string, importer: string): boolean {
  return (
    BUILT_IN.some((built) => name === built || name.startsWith(`${built}/`)) ||
    importer.includes("/node_modules/")
  );
}

export const builtInPackages: Plugin = {
  name: "built-in packages",
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^[^./]/ }, ({ path, importer }) =>
      importer.includes("/node_modules/") && path in REPLACED ? { path, namespace: "replaced" } : undefined,
    );
    onLoad({ filter: /./, namespace: "replaced" }, ({ path }) => ({
      contents: `module.exports = ${REPLACED[path]}`,
    }));
    onResolve({ filter: /^node:http$/ }, ({ path, kind }) =>
      kind === "import-statement" ? { path, namespace: "http" } : undefined,
    );
    onLoad({ filter: /./, namespace: "http" }, () => ({
      contents: `const http = process.getBuiltinModule("node:http");
export const { ${HTTP_NAMES.join(", ")} } = http;
export default http;`,
    }));
    onLoad({ filter: LEVEL_BINDING }, () => ({ contents: 'module.exports = require("installed").binding' }));
    onResolve({ filter: /^installed$/ }, ({ path }) => ({ path, namespace: path }));
    onLoad({ filter: /./, namespace: "installed" }, () => ({
      contents: `import { createRequire } from "node:module";
export const binding = createRequire(import.meta.url)("classic-level/binding.js");`,
    }));
    // In a module that is imported there is no `require`.
    onLoad({ filter: /\/node_modules\/.*\.js$/ }, async ({ path }) => ({
      contents: (await readFile(path, "utf8")).replace(REQUIRE, (whole, quote: string, name: string) =>
        builtinModules.includes(name) ? `process.getBuiltinModule(${quote}${name}${quote})` : whole,
      ),
    }));
  },
};
