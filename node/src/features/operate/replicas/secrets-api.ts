/** Exchanges the encrypted secrets with another member (`archive/secrets/secret-replication.ts`). */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { type SealedSecret, SealedSecretSchema } from "../../../archive/secrets/sealed-secret.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { MEMBERS } from "./api.ts";

interface SecretRoutesOptions {
  readonly secrets: {
    readonly all: () => Promise<readonly SealedSecret[]>;
    readonly merge: (offered: readonly SealedSecret[]) => Promise<void>;
  };
}

const HIDDEN = { hide: true } as object;
/** A login with the stored data of its pages can exceed the usual limit once it is encrypted and encoded. */
const SECRET_BYTES = 16 * 1024 ** 2;

export const secretRoutes: FastifyPluginAsyncTypebox<SecretRoutesOptions> = async (app, options) => {
  const { secrets } = options;
  const config = { ...MEMBERS, runsOn: "any" } as const;

  app.get(MEMBER_PATHS.secrets, { config, schema: HIDDEN }, () => secrets.all());

  app.post(
    MEMBER_PATHS.secrets,
    { config, bodyLimit: SECRET_BYTES, schema: { ...HIDDEN, body: SealedSecretSchema } },
    async (request, reply) => {
      await secrets.merge([request.body]);
      return reply.code(204).send();
    },
  );
};
