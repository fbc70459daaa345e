// The stored HTTP headers that operators add to the web UI.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

/** Values by header name, in the form `X-Frame-Options`. */
export type UiHeaders = Readonly<Record<string, readonly string[]>>;

export const uiHeadersRecord = jsonRecord<UiHeaders>("page-headers", 1);
export const UI_HEADERS_KEY = clusterKey("core", "page-headers");
