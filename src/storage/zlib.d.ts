// @types/node does not declare it yet.
declare module "node:zlib" {
  function crc32c(data: Uint8Array): number;
}
