// Import rules. layers.json lists what each layer may import. Sibling modules, such as two engines, never import
// each other, each package has few permitted importers, pure layers import no Node module, and there are no cycles.
const layers = require("./layers.json");

const packageImporters = {
  "@noble/ciphers": "lib/crypto",
  "@noble/curves": "lib/crypto",
  aws4fetch: "integrations/clouds/aws",
  bcryptjs: "lib/crypto",
  hono: "lib/http",
  "@hono/node-server": "lib/http",
  "@grpc/grpc-js": "raft/grpc|cluster|plugins/program|apps/kubernetes/csi|apps/server/request/members",
  protobufjs: "proto|sdk/vault-format|vault-import/reader",
  level: "storage/level",
  openpgp: "lib/crypto",
  "openid-client": "auth/jwt",
  "prom-client": "lib/metrics",
  "pprof-format": "apps/server/observability/profiling",
  preact: "apps/ui",
  uplot: "apps/ui",
  rfc6902: "apps/kubernetes/injector",
  ws: "lib/http",
  pg: "engines/database|physical/postgresql|apps/cli/commands/import",
  mysql2: "engines/database|physical/mysql|apps/cli/commands/import",
  ioredis: "engines/database",
  mongodb: "engines/database",
  tedious: "engines/database",
  "cassandra-driver": "engines/database",
  "@zip.js/zip.js": "lib/secret-files",
  "lru-cache": "lib/base",
  "tar-stream": "storage/snapshot",
  croner: "sdk/framework",
  "@rgrove/parse-xml": "lib/secret-files|integrations/clouds",
  "smol-toml": "engines/config",
  "quickjs-emscripten-core": "apps/kubernetes/operator/legacy",
  "@jitl/quickjs-wasmfile-release-sync": "apps/kubernetes/operator/legacy",
  "@bufbuild/cel": "sdk/framework/cel",
  "@bufbuild/protobuf": "sdk/framework/cel|plugins|apps/kubernetes/csi|proto",
};
const nodeImporters = {
  crypto: "lib/crypto",
  worker_threads: "apps/server|storage|raft/node",
  child_process: "apps/local|apps/chaos|apps/cli|apps/agent|lib/process",
  ffi: "integrations/systemd|apps/server/(main|syslog)|integrations/pkcs11/module",
};
const layersOfModules = ["engines", "auth", "integrations/clouds", "seals", "core"];
/** Folders of `core` that are layers, not modules. */
const CORE_LAYERS = "^src/core/(barrier|state|model|pipeline)/";

const rule = (name, from, to) => ({ name, severity: "error", from, to });

/** Matches the files of a layer, except those of a nested layer. `core/*` is every unlisted folder of `core`. */
function source(layer) {
  if (layer === "proto") return "^proto/generated/";
  const folder = layer.replace("/*", "");
  const nested = Object.keys(layers)
    .filter((other) => other !== layer && other.startsWith(`${folder}/`))
    .map((other) => `(?!${other}/)`);
  return `^src/${nested.join("")}${folder}/${layer.endsWith("/*") ? "[^/]+/" : ""}`;
}

module.exports = {
  forbidden: [
    ...Object.entries(layers).map(([layer, allowed]) =>
      rule(
        `layer ${layer}`,
        { path: source(layer) },
        { path: "^(src|proto)/", pathNot: [layer, ...allowed].map(source) },
      ),
    ),
    rule("a row for every folder", { path: "^src/[^/]+/", pathNot: Object.keys(layers).map(source) }, {}),
    ...layersOfModules.map((layer) =>
      rule(
        `modules of ${layer}`,
        { path: `^src/${layer}/([^/]+)/`, pathNot: CORE_LAYERS },
        { path: `^src/${layer}/[^/]+/`, pathNot: [`^src/${layer}/$1/`, CORE_LAYERS] },
      ),
    ),
    rule(
      "http-api imports only the response type of core",
      { path: "^src/http-api/" },
      { path: "^src/core/", pathNot: "^src/core/model/core-response\\.ts$" },
    ),
    ...Object.entries(packageImporters).map(([name, importers]) =>
      rule(
        `importers of ${name}`,
        { path: "^(src|proto)/", pathNot: `^(src/)?(${importers})/` },
        { path: `node_modules/${name}/` },
      ),
    ),
    ...Object.entries(nodeImporters).map(([name, importers]) =>
      rule(
        `importers of node:${name}`,
        { path: "^src/", pathNot: `^src/(${importers})/` },
        { path: `^(node:)?${name}$`, dependencyTypes: ["core"] },
      ),
    ),
    rule(
      "engines and auth methods connect only through Egress",
      // These two only parse addresses.
      {
        path: "^src/(engines|auth|sdk/framework)/",
        pathNot: "^src/(sdk/framework/bound-cidrs|engines/ssh/passwords/password-paths)\\.ts$",
      },
      { path: "^(node:)?(net|tls|http|https|http2|dgram|dns|dns/promises)$", dependencyTypes: ["core"] },
    ),
    rule(
      "builtins import only descriptions",
      { path: "^src/config/builtins/" },
      { path: "^src/(auth|engines)/", pathNot: "-description\\.ts$" },
    ),
    rule(
      "descriptions are data",
      { path: "-description\\.ts$" },
      { pathNot: "^src/sdk/logical/description\\.ts$" },
    ),
    rule("pure layers", { path: "^src/(lib/base|sdk/logical|raft/core)/" }, { dependencyTypes: ["core"] }),
    rule("no cycles", {}, { circular: true }),
    rule("no unresolved imports", { path: "^src/" }, { couldNotResolve: true }),
    rule("packages are declared", { path: "^src/" }, { dependencyTypes: ["npm-no-pkg", "npm-unknown"] }),
    rule("nothing imports tests", { path: "^src/" }, { path: "^(test|bench|scripts)/" }),
  ],
  options: {
    // Newer than the list that comes with dependency-cruiser.
    builtInModules: { add: ["ffi", "node:ffi"] },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    doNotFollow: { path: "node_modules" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default"] },
  },
};
