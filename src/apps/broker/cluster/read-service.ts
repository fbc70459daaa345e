// A service as the engine describes it.
import { type JsonObject, textOf, textsOf } from "#lib/client/json-text.ts";
import type { Place, Service } from "./broker-cluster.ts";

/** Services that 0.1.0 created from the telegram template lack the prefix of file downloads. */
function currentFormat(format: string): string {
  return format === "/bot{credential}/" ? `${format}, /file${format}` : format;
}

export function readService(name: string, data: JsonObject): Service {
  return {
    name,
    hosts: textsOf(data.hosts),
    methods: textsOf(data.methods),
    paths: textsOf(data.paths),
    approve: textsOf(data.approve),
    place: textOf(data.place) as Place,
    placeName: textOf(data.place_name),
    placeFormat: currentFormat(textOf(data.place_format)),
    username: textOf(data.username),
    placeholder: textOf(data.placeholder),
    allowedAddresses: textsOf(data.allowed_addresses),
  };
}
