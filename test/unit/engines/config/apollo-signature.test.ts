// Requests that were recorded of Apollo's clients: Java (apollo-client 2.4.0), Go (agollo 5.0.0) and Python (apollo-client 2.1.2).
import assert from "node:assert/strict";
import { test } from "node:test";
import { signedRequest } from "#engines/config/apollo/client.ts";

const SECRET = "6ce3ff7e96a24335a9634fe9abca6d51";
const FOLDER = "/v1/config/apollo";
const RECORDED = {
  Java: [
    "/notifications/v2?cluster=default&appId=shop&ip=192.0.2.2&notifications=%5B%7B%22namespaceName%22%3A%22application%22%2C%22notificationId%22%3A-1%7D%2C%7B%22namespaceName%22%3A%22database%22%2C%22notificationId%22%3A-1%7D%5D",
    "Apollo shop:k/l56ND1RGlTsZPkk1XCRRT7lTA=",
    "1797994255721",
  ],
  Go: [
    "/configfiles/json/shop/default/application?&ip=172.17.0.1&label=",
    "Apollo shop:xeHnNaL1j13ft+Pc7/EoaFKmBnU=",
    "1797994245180",
  ],
  // It signs the path without that of the address that it was given.
  Python: [
    "/configs/shop/default/application?releaseKey=&ip=192.0.2.2",
    "Apollo shop:zrK0bbBSCfD4QjX0hFKjDRAB300=",
    "1797994246905",
  ],
} as const;

for (const [client, [path, authorization, timestamp]] of Object.entries(RECORDED)) {
  test(`the signature of a ${client} client is understood`, () => {
    const values: Readonly<Record<string, string>> = { authorization, timestamp };
    const headers = { get: (name: string) => values[name], names: () => Object.keys(values) };
    const read = (target: string) =>
      signedRequest({ headers, target }, { folder: FOLDER, wallMs: Number(timestamp) });
    assert.equal(read(FOLDER + path)?.isSignedWith(SECRET), true);
    assert.equal(read(FOLDER + path)?.isSignedWith("another"), false);
    assert.equal(read(`${FOLDER}${path}&ip=10.0.0.1`)?.isSignedWith(SECRET), false);
  });
}
