/** Receives the edits that a former primary stored and a promoted one lacks (`archive/promotion/hand-over.ts`). */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { EditService } from "../../../archive/edits/edits.ts";
import { RETURNED_EDITS_PATH } from "../../../contract/admin/primary-assignment.ts";
import { MEMBER_NAME_HEADER } from "../../../model/replicas/member-api.ts";
import type { ReturningMembers } from "../../primary-services.ts";
import { MEMBERS } from "./api.ts";

interface ReturnedEditsOptions {
  readonly edits: Pick<EditService, "writeReturned">;
  readonly onEdits: ReturningMembers["onEdits"] | undefined;
}

const HIDDEN = { hide: true } as object;
const Edits = Type.Array(
  Type.Object({
    kind: Type.String({ minLength: 1, maxLength: 63 }),
    key: Type.String({ maxLength: 1_024 }),
    value: Type.Unknown(),
    collection: Type.Optional(Type.String({ maxLength: 63 })),
    author: Type.String(),
    editedAt: Type.String({ format: "date-time" }),
  }),
);

export const returnedEditRoutes: FastifyPluginAsyncTypebox<ReturnedEditsOptions> = async (app, { edits, onEdits }) => {
  app.post(
    RETURNED_EDITS_PATH,
    {
      schema: { ...HIDDEN, body: Edits },
      config: MEMBERS,
    },
    async (request, reply) => {
      await edits.writeReturned(
        request.body.map(({ kind, key, value, collection, author, editedAt }) => ({
          kind,
          key,
          value,
          collection,
          author,
          editedAt,
        })),
      );
      const member = request.headers[MEMBER_NAME_HEADER];
      if (typeof member === "string") onEdits?.(member, request.body);
      return reply.code(204).send();
    },
  );
};
