// Connects control groups to the services of a core.
import { ControlGroups } from "#core/control-groups/control-groups.ts";
import { shownName } from "#core/identity/entity.ts";
import { currentEntity, type Identity } from "#core/identity/identity.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import type { Pipeline } from "#core/pipeline/pipeline.ts";
import type { CoreThread } from "#core/state/core-thread.ts";
import type { Tokens } from "#core/tokens/tokens.ts";
import { writeResponse } from "#http-api/write-response.ts";
import type { Response } from "#sdk/logical/response.ts";

interface ControlGroupParts extends Pick<CoreThread, "cache" | "logTimeMs"> {
  readonly tokens: Tokens;
  readonly identity: Identity;
  /** It is created after the paths that use control groups. */
  pipeline(): Pipeline;
}

export function createControlGroups(parts: ControlGroupParts): ControlGroups {
  const { cache, logTimeMs, tokens, identity, pipeline } = parts;
  return new ControlGroups({
    tokens: tokens.forWrapping,
    findRoute: (...at) => pipeline().findRoute(...at),
    dispatch: (...sent) => pipeline().dispatch(...sent),
    asResponse,
    originOf: (principal) => tokens.delegations.originOf(principal),
    identifyRequester(token, at) {
      cache.refresh();
      return tokens.identifyRequester(token, at, logTimeMs());
    },
    findUser(transaction, namespace, entityId) {
      const records = identity.records(transaction, namespace);
      const entity = currentEntity(records, entityId);
      if (!entity) return undefined;
      const { id, isDisabled } = entity;
      return { id, isDisabled, name: shownName(entity), groups: records.subjectOf(entity).groups };
    },
  });
}

function asResponse(result: CoreResponse): Response | undefined {
  const { status, contentType = "application/json", body } = writeResponse(result);
  return body === undefined ? undefined : { status, raw: { contentType, body } };
}
