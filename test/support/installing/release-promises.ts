// Compares today's responses and OpenAPI document with a release's. Additions are allowed.

/** Field names by operation and path. Path parameters are written as `{}`, since clients never send their names. */
export type Api = Record<string, Record<string, readonly string[]>>;

interface Schema {
  readonly $ref?: string;
  readonly properties?: object;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string }[];
  readonly requestBody?: { readonly content?: Record<string, { readonly schema?: Schema }> };
}

interface OpenApi {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components?: { readonly schemas: Record<string, Schema> };
}

export function differences(was: unknown, now: unknown, where: string): string[] {
  if (was === now) return [];
  const lengthChanged = Array.isArray(was) && !(Array.isArray(now) && now.length === was.length);
  if (!isObject(was) || !isObject(now) || lengthChanged)
    return [`${where}: was ${JSON.stringify(was)}, is ${JSON.stringify(now)}`];
  return Object.entries(was).flatMap(([name, value]) => differences(value, now[name], `${where}.${name}`));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

export function apiOf(document: OpenApi): Api {
  const api: Api = {};
  for (const [path, item] of Object.entries(document.paths)) {
    const operations = Object.entries(item).filter(([method]) =>
      /^(get|post|put|patch|delete)$/.test(method),
    );
    api[path.replace(/\{[^}]*\}/g, "{}")] = Object.fromEntries(
      operations.map(([method, operation]) => [method, fieldsOf(operation, document).sort()]),
    );
  }
  return api;
}

export function removedFrom(released: Api, document: OpenApi): string[] {
  const api = apiOf(document);
  return Object.entries(released).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, fields]) => {
      const current = api[path]?.[method];
      if (!current) return [`${method} ${path}`];
      return fields.filter((field) => !current.includes(field)).map((field) => `${method} ${path}: ${field}`);
    }),
  );
}

function fieldsOf({ parameters = [], requestBody }: Operation, { components }: OpenApi): string[] {
  const schema = requestBody?.content?.["application/json"]?.schema;
  const body = schema?.$ref ? components?.schemas[schema.$ref.replace("#/components/schemas/", "")] : schema;
  return [...parameters.map(({ name }) => name), ...Object.keys(body?.properties ?? {})];
}
