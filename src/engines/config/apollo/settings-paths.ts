// <mount>/apollo/configs and …/configfiles: reads data/… with the access key's policies, in Apollo's formats.
import { utf8 } from "#lib/base/bytes.ts";
import { writeProperties } from "#lib/base/properties.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import { CONTENT, type Format } from "../namespaces/format.ts";
import { type ConfigMount, placeFields } from "../place.ts";
import { forClient, SIGNATURE_HEADERS, storedName } from "./client.ts";

const fields = {
  ...placeFields,
  dataCenter: text("Fallback cluster if the requested one has no settings."),
  ip: text("Client address. Default: the request's source address."),
  label: text("Label of the client."),
  releaseKey: text("Release key of the client. The response is 304 if nothing has changed."),
  messages: apiOnly(text("Accepted and ignored.")),
};
type Call = ReadCall<typeof fields>;

/** A data/… response. */
interface Settings {
  readonly data: Readonly<Record<string, string>>;
  readonly metadata: {
    readonly format: Format;
    readonly key: string;
    readonly releases: readonly { readonly application: string; readonly cluster: string }[];
  };
}

const TYPES: Readonly<Record<Format, string>> = {
  properties: "text/plain",
  text: "text/plain",
  json: "application/json",
  yaml: "application/yaml",
  toml: "application/toml",
  xml: "application/xml",
};

type Write = (settings: Settings, call: Call) => Response;

const FORMS: readonly (readonly [folder: string, summary: string, write: Write])[] = [
  ["configs", "Settings for Apollo's clients.", configOf],
  ["configfiles", "Settings as a properties file.", ({ data }) => file("properties", writeProperties(data))],
  ["configfiles/json", "Settings as JSON.", ({ data }) => file("json", JSON.stringify(data))],
  ["configfiles/raw", "Settings in the format of their namespace.", rawOf],
];

export const settingsPaths = FORMS.map(([folder, summary, write]) =>
  definePath<ConfigMount>()(fields, {
    pattern: `apollo/${folder}/:application/:cluster/:namespace`,
    access: "none",
    requestHeaders: SIGNATURE_HEADERS,
    summary,
    operations: {
      read: reads((mount, call) =>
        forClient(mount, call, call.fields.application ?? "", async (paths) => {
          const settings = await readSettings(mount, call, paths);
          return settings && write(settings, call);
        }),
      ),
    },
  }),
);

async function readSettings(
  { path }: ConfigMount,
  { cachedStorage, fields: given }: Call,
  paths: SubRequests,
): Promise<Settings | undefined> {
  const { application = "", cluster = "", namespace = "", ip, label, dataCenter } = given;
  const parameters = Object.entries({ ip, label, data_center: dataCenter }).filter(([, value]) => value);
  const name = storedName(cachedStorage, application, namespace);
  const response = await paths.read(
    `${path}data/${application}/${cluster}/${name}`,
    new Map(parameters as [string, Parameter][]),
  );
  return response?.data as unknown as Settings | undefined;
}

function configOf({ data, metadata }: Settings, { fields: given }: Call): Response {
  const { application, cluster, namespace, releaseKey } = given;
  if (releaseKey === metadata.key) return { status: 304 };
  const own = metadata.releases.find((release) => release.application === application);
  const config = {
    appId: application,
    cluster: own?.cluster ?? cluster,
    namespaceName: namespace,
    configurations: data,
    releaseKey: metadata.key,
  };
  return file("json", JSON.stringify(config));
}

function rawOf({ data, metadata: { format } }: Settings): Response {
  return file(format, format === "properties" ? writeProperties(data) : (data[CONTENT] ?? ""));
}

function file(format: Format, content: string): Response {
  return { raw: { contentType: `${TYPES[format]};charset=UTF-8`, body: utf8(content) } };
}
