// sprig's urlParse and urlJoin: a URL as a map of its parts (RFC 3986).
import { FunctionError, SafeError } from "../../function-error.ts";
import { quote } from "../../text/quoted.ts";
import { anyDict, type Dict } from "../../values/value.ts";
import { define, type Functions } from "../define.ts";

const URL_PARTS = /^(?:([A-Za-z][A-Za-z\d+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s;
const HOST_NAME = /^(?:\[([\da-fA-F:.%\w]*)\]|((?:%[89a-fA-F][\da-fA-F]|[^\s%:"<>\\^`{|}])*))(?::\d*)?$/;

function decodePart(text: string): string {
  if (/%(?![\da-fA-F]{2})/.test(text))
    throw new FunctionError(
      `unable to parse url: invalid URL escape in ${quote(text)}`,
      "invalid URL escape",
    );
  return text.replace(/%([\da-fA-F]{2})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
}

const encodePart = (text: string, kept: RegExp): string =>
  text.replace(/[^\w.~-]/g, (byte) =>
    kept.test(byte) ? byte : `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`,
  );

/** `user:password`, each escaped again. */
function userInfo(text: string, failure: string): string {
  if (/[^\w.~:!$&'()*+,;=%@-]/.test(text))
    throw new FunctionError(`${failure}: net/url: invalid userinfo`, "invalid userinfo");
  const [, name = "", password] = /^([^:]*)(?::(.*))?$/s.exec(text) ?? [];
  const escaped = (part: string): string => encodePart(decodePart(part), /[$&+,;=]/);
  return escaped(name) + (password === undefined ? "" : `:${escaped(password)}`);
}

function parseUrl(text: string): Dict {
  if (/[^ -~\u0080-\u00ff]/.test(text))
    throw new SafeError("unable to parse url: net/url: invalid control character in URL");
  const [, scheme = "", authority, path = "", query = "", fragment = ""] = URL_PARTS.exec(text) ?? [];
  const at = (authority ?? "").lastIndexOf("@");
  const host = (authority ?? "").slice(at + 1);
  const [, address, name = address ?? ""] = HOST_NAME.exec(host) ?? [];
  if (!HOST_NAME.test(host))
    throw new FunctionError(
      `unable to parse url: invalid host or port in ${quote(text)}`,
      "invalid host or port",
    );
  const isOpaque = scheme !== "" && authority === undefined && !path.startsWith("/");
  return anyDict(
    Object.entries({
      scheme: scheme.toLowerCase(),
      host,
      hostname: name,
      path: isOpaque ? "" : decodePart(path),
      query,
      opaque: isOpaque ? path : "",
      fragment: decodePart(fragment),
      userinfo: userInfo((authority ?? "").slice(0, Math.max(at, 0)), "unable to parse url"),
    }),
  );
}

function joinUrl(parts: Dict): string {
  const part = (name: string): string => {
    const value = parts.entries.get(name) ?? "";
    if (typeof value === "string") return value;
    throw new SafeError(`unable to parse ${name} key, must be of type string`);
  };
  const [scheme, host, path] = [part("scheme"), part("host"), part("path")];
  const user = userInfo(part("userinfo"), "unable to parse userinfo in dict");
  const start = scheme && `${scheme}:`;
  const end =
    (part("query") && `?${part("query")}`) +
    (part("fragment") && `#${encodePart(part("fragment"), /[!$&'()*+,;=:@/?]/)}`);
  if (part("opaque")) return start + part("opaque") + end;
  const authority = host || user || (scheme && path.startsWith("//")) ? `//${user && `${user}@`}${host}` : "";
  const separator = authority && path && !path.startsWith("/") ? "/" : "";
  return start + authority + separator + encodePart(path, /[$&+,/:;=@]/) + end;
}

export const SPRIG_URLS: Functions = {
  urlParse: define(["string"], parseUrl),
  urlJoin: define(["map"], joinUrl),
};
