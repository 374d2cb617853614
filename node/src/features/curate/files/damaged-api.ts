/** `GET /api/v1/damaged-files`: the stored files that are missing or damaged. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { StoredFiles } from "../../../archive/archive.ts";
import { FileFaultSchema, Hash, ProblemReplies } from "../../../web/responses/schemas.ts";

export interface DamagedFileRoutesOptions {
  readonly stored: Pick<StoredFiles, "damaged">;
}

const Reply = Type.Object({
  count: Type.Integer({ minimum: 0, description: "Number of files that are not repaired yet" }),
  files: Type.Array(
    Type.Object({ hash: Hash, fault: FileFaultSchema, reason: Type.String({ description: "What was found" }) }),
    { description: "The first thousand" },
  ),
});

export const damagedFileRoutes: FastifyPluginAsyncTypebox<DamagedFileRoutesOptions> = async (app, options) => {
  app.get(
    "/api/v1/damaged-files",
    {
      config: { role: "administrator", runsOn: "any", refusesWith401: true },
      schema: {
        summary: "Stored files that are missing or damaged",
        description: "For administrators. A file leaves the list when it is repaired, uploaded again or withdrawn.",
        security: [{ token: [] }],
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    () => {
      const { size, listed } = options.stored.damaged;
      return { count: size, files: [...listed] };
    },
  );
};
