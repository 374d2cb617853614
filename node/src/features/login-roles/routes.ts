/** `/roles`: adds, changes and removes the rules that give roles to the groups of the OpenID provider. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { authorOf, ROLES } from "../../archive/caller.ts";
import { SettingsError } from "../../archive/errors.ts";
import { entryKey } from "../../contract/settings/accept-entries.ts";
import { isForProvider, type RoleRule } from "../../contract/settings/roles.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { checkNewEntry, invalidField, knownEntry, refusalOf } from "../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { shownOwner } from "../../web/ui/entries.ts";
import { filled, withoutUndefined } from "../../web/ui/typed-values.ts";
import type { FeatureOptions } from "../options.ts";
import { type RolesPage, rolesPage, TEXTS } from "./pages.ts";

const New = Type.Object({
  group: Type.String({ default: "" }),
  /** A checkbox, so that a forgotten group does not admit everyone. */
  everyone: Type.Optional(Type.String()),
  role: Type.Enum(ROLES),
  collection: Type.String({ default: "" }),
});
const Change = Type.Object({
  key: Type.String(),
  do: Type.Enum(["change", "remove"]),
  role: Type.Optional(Type.Enum(ROLES)),
});

export const loginRolePageRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { settings, changes, callerOf, openId } = options;
  const collections = () => options.collectionList.all().map(({ name }) => name);
  const show = (reply: FastifyReply, refused: Pick<RolesPage, "values" | "refusal"> = {}) => {
    const rules = settings.entries("roles").map((entry) => ({
      ...entry,
      owner: shownOwner(entry.owner, options.owner),
      isInEffect: isForProvider(entry.value, openId?.issuer),
    }));
    const page = { rules, provider: openId?.label, collections: collections(), formToken: reply.request.formToken };
    return sendPage(reply, (language) => rolesPage({ ...page, ...refused }, language));
  };
  const record = (author: string, action: "add-role" | "remove-role", { group, role, collection }: RoleRule) =>
    changes.record(author, { action, collection, subject: `${group ?? "(every account)"}: ${role}` });
  const add = async (rule: RoleRule, author: string): Promise<void> => {
    if (openId === undefined) throw invalidField("roles", "", "no OpenID provider is configured");
    const key = entryKey("roles", rule);
    // A rule that was made for a former provider is replaced.
    if (isForProvider(settings.get("roles", key)?.value ?? rule, openId.issuer)) checkNewEntry(settings, "roles", key);
    await settings.save("roles", { ...rule, issuer: openId.issuer }, author);
    await record(author, "add-role", rule);
  };
  const checkProvider = (rule: RoleRule): void => {
    if (isForProvider(rule, openId?.issuer)) return;
    throw invalidField("roles", "", "the rule is for another provider: add it again, or remove it");
  };

  app.get(
    "/roles",
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "settings" } }),
    async (_request, reply) => show(reply),
  );

  app.post("/roles", formRoute(ADMINISTRATION, { body: New }), async (request, reply) => {
    const { everyone, role } = request.body;
    const [group, collection] = [filled(request.body.group), filled(request.body.collection)];
    const refusal = await refusalOf(request, async () => {
      if ((group === undefined) === (everyone === undefined))
        throw invalidField("roles", "", "either enter a group, or choose every account");
      if (collection !== undefined && !collections().includes(collection))
        throw invalidField("roles", "", `there is no collection "${collection}"`);
      await add(withoutUndefined({ group, role, collection }), authorOf(callerOf(request)));
    });
    return refusal === undefined
      ? reply.redirect("/roles", 303)
      : show(reply.code(400), { values: request.body, refusal });
  });

  app.post("/roles/change", formRoute(ADMINISTRATION, { body: Change }), async (request, reply) => {
    const { key, value, owner } = knownEntry(settings, "roles", request.body.key);
    const { do: action, role = value.role } = request.body;
    const author = authorOf(callerOf(request));
    const refusal = await refusalOf(request, async () => {
      if (owner !== "user") throw new SettingsError("OTHER_OWNER", { kind: "roles", key, owner });
      if (action === "change") {
        checkProvider(value);
        if (role === value.role) return;
        // The new rule comes first, so that the group is never without a role.
        await add({ ...value, role }, author);
      }
      await settings.remove("roles", key, author);
      await record(author, "remove-role", value);
    });
    return refusal === undefined ? reply.redirect("/roles", 303) : show(reply.code(400), { refusal });
  });
};
