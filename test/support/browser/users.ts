// Sets up data and restricted users for a web UI test, and logs them in.
import { handsOn } from "./hands.ts";
import type { ServerWithPage } from "./server-with-page.ts";

export function usersOf({ at, page, root }: ServerWithPage) {
  const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return {
    put,
    read: async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data,

    async userWith(name: string, policy: string): Promise<{ client_token: string; entity_id: string }> {
      await put(`sys/policies/acl/${name}`, { policy });
      await put("auth/token/roles/users", { orphan: true, allowed_entity_aliases: "*" });
      return (await put("auth/token/create/users", { policies: [name], entity_alias: name })).json.auth;
    },

    async visit(screen: string, token: string): Promise<void> {
      await page().goto(at(screen));
      await handsOn(page).logIn(page(), token);
    },
  };
}
