// Paths and addresses as people write them, with or without slashes at their ends. An expression such as
// /\/+$/ takes quadratic time for a long run of slashes in the middle.

export function withoutSlashes(text: string): string {
  let start = 0;
  while (text[start] === "/") start++;
  return withoutLastSlashes(text.slice(start));
}

export function withoutLastSlashes(text: string): string {
  let end = text.length;
  while (text[end - 1] === "/") end--;
  return text.slice(0, end);
}

/** As part of a URL. */
export function encodedPath(path: string): string {
  return path.split("/").map(encodeURIComponent).join("/");
}

/** The path of an auth method, which people give with `auth/` or without, below `auth/`. */
export function authMountOf(text: string): string {
  return withoutSlashes(text).replace(/^auth\//, "");
}
