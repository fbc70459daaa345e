// sys/mfa/validate: the second half of a login. The login is evaluated again as if the codes had come with
// its first request, so the same rules decide.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { object } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { codesOfPayload } from "../../model/mfa-codes.ts";
import type { TokenService } from "../../model/services.ts";
import { systemPath, systemWrites } from "../../model/system-path.ts";
import type { Identity } from "../identity.ts";
import { isBasisUnchanged } from "./login-basis.ts";
import { endWaiting, findWaiting } from "./waiting-login.ts";

const FIELDS = {
  mfa_request_id: text("mfa_request_id from the login response."),
  mfa_payload: object('Codes by method id: {"<id>": ["123456"]}.'),
};

export function validatePath(identity: Identity, tokens: Pick<TokenService, "issueLogin">): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "mfa/validate",
    access: "none",
    summary: "Complete a login that requires MFA.",
    operations: {
      update: systemWrites(async (call) => {
        const { transaction, request, fields } = call;
        const { mfa_request_id: id = "", mfa_payload: payload } = fields;
        if (id === "") throwInvalid("missing request ID");
        if (payload === undefined) throwInvalid("missing mfa payload");
        const waiting = findWaiting(transaction, request.namespace, id) ?? throwInvalid("invalid request ID");
        const { grant, mountAccessor, requestPath, basis } = waiting;
        const mount = identity.mountOf(transaction, request.namespace, mountAccessor);
        if (!mount) throwInvalid("the auth method of this login has been disabled");
        if (
          basis &&
          !isBasisUnchanged(transaction, basis, { namespace: request.namespace, path: requestPath })
        )
          throw new VaultError(
            "permission_denied",
            "the login was revoked, or its user or role has changed: log in again",
          );
        const issued = await tokens.issueLogin(transaction, grant, {
          mount,
          requestPath,
          namespace: request.namespace,
          connection: request.connection,
          request,
          codes: codesOfPayload(payload),
        });
        if ("rejection" in issued) {
          call.afterCommit(() => Promise.reject(issued.rejection));
          return {};
        }
        endWaiting(transaction, request.namespace, id);
        call.mint(issued.minted);
        return {};
      }),
    },
  });
}
