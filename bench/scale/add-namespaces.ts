// Gives a server namespaces as teams use them: each has a KV mount with a secret, and an AppRole.
import type { HttpClient } from "#test/http-client/http-client.ts";

const AT_ONCE = 8;

export async function addNamespaces(root: HttpClient, count: number): Promise<void> {
  console.error(`creating ${count} namespaces`);
  const put = async (path: string, body: object): Promise<void> => {
    (await root.put(`/v1/${path}`, body)).expect(200, 204);
  };
  let next = 0;
  async function addRest(): Promise<void> {
    while (next < count) {
      const team = `team-${next++}`;
      await put(`sys/namespaces/${team}`, {});
      await put(`${team}/sys/mounts/secret`, { type: "kv" });
      await put(`${team}/secret/app`, { password: "s3cr3t" });
      await put(`${team}/sys/auth/approle`, { type: "approle" });
      await put(`${team}/auth/approle/role/app`, { token_ttl: "10m" });
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, addRest));
}
