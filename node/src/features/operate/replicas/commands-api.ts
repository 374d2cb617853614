/** `/api/v1/members/commands`: the primary runs the `archive-node` commands that were typed on a read replica. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { COMMAND_BYTES, type CommandResponse, MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { MEMBERS } from "./api.ts";

export interface CommandRoutesOptions {
  /** Absent on a replica; then there is no such route. */
  readonly handleCommand?: ((name: string, params: unknown, left: AbortSignal) => Promise<CommandResponse>) | undefined;
}

/** The limit of the control socket, and room for the command's name. */
const BODY_BYTES = COMMAND_BYTES + 1024;
const Command = Type.Object({ name: Type.String({ maxLength: 64 }), params: Type.Unknown() });

export const commandRoutes: FastifyPluginAsyncTypebox<CommandRoutesOptions> = async (app, options) => {
  const { handleCommand } = options;
  if (handleCommand === undefined) return;
  const schema = { ...({ hide: true } as object), body: Command };
  app.post(
    MEMBER_PATHS.commands,
    { config: { ...MEMBERS, isFenced: false }, schema, bodyLimit: BODY_BYTES },
    async (request) => {
      const { name, params } = request.body;
      return withoutIdleLimit(request, () => handleCommand(name, params, requestSignal(request)));
    },
  );
};
