/** `/roles`: adds, changes and removes the rules that give roles to the groups of the OpenID provider. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { ROLES } from "../../../../archive/caller.ts";
import { SettingsError } from "../../../../archive/errors.ts";
import { entryKey } from "../../../../contract/settings/accept-entries.ts";
import { isForProvider, type RoleRule } from "../../../../contract/settings/roles.ts";
import { ADMINISTRATION } from "../../../../web/requests/declarations.ts";
import { invalidField, knownEntry, refusalOf } from "../../../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { shownOwner } from "../../../../web/ui/entries.ts";
import { filled, withoutUndefined } from "../../../../web/ui/typed-values.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { sendReview } from "../../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../../member-routes.ts";
import type { FeatureNeeds } from "../needs.ts";
import { LOGIN_ROLE_OPERATIONS, ruleId } from "./operations.ts";
import { type RolesPage, rolesPage, TEXTS } from "./pages.ts";

const { call, previewCall } = callsOf(LOGIN_ROLE_OPERATIONS);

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

export const loginRolePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { settings, openId } = options;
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
  const add = (request: FastifyRequest, { group, role, collection }: RoleRule, everyone: boolean) => {
    const rule = withoutUndefined({ group, role, collection });
    const before = settings.get("roles", entryKey("roles", { ...rule, issuer: openId?.issuer ?? "" }));
    if (before !== undefined && isForProvider(before.value, openId?.issuer))
      throw invalidField("roles", "", "it exists already");
    return call(options, request, "login-role-add", { ...rule, everyone });
  };
  const checkProvider = (rule: RoleRule): void => {
    if (isForProvider(rule, openId?.issuer)) return;
    throw invalidField("roles", "", "the rule is for another provider: add it again, or remove it");
  };

  app.get(
    "/roles",
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "settings", position: 30 } }),
    async (_request, reply) => show(reply),
  );

  app.post("/roles", formRoute(ADMINISTRATION, { body: New }), async (request, reply) => {
    const { everyone, role } = request.body;
    const [group, collection] = [filled(request.body.group), filled(request.body.collection)];
    const rule = withoutUndefined({ group, role, collection });
    const refusal = await refusalOf(request, () => add(request, rule, everyone !== undefined));
    return refusal === undefined
      ? reply.redirect("/roles", 303)
      : show(reply.code(400), { values: request.body, refusal });
  });

  app.post(`/roles/change${REVIEW}`, formRoute(ADMINISTRATION, { body: Change }), async (request, reply) => {
    const { key, value } = knownEntry(settings, "roles", request.body.key);
    const effects = await previewCall(options, request, "login-role-remove", { id: ruleId(key) });
    return sendReview(reply, { effects, question: "remove", subject: value.group ?? value.role, back: "/roles" });
  });

  app.post("/roles/change", formRoute(ADMINISTRATION, { body: Change }), async (request, reply) => {
    const { key, value, owner } = knownEntry(settings, "roles", request.body.key);
    const { do: action, role = value.role } = request.body;
    const refusal = await refusalOf(request, async () => {
      if (owner !== "user") throw new SettingsError("OTHER_OWNER", { kind: "roles", key, owner });
      if (action === "change") {
        checkProvider(value);
        if (role === value.role) return;
        // The new rule comes first, so that the group is never without a role.
        await add(request, { ...value, role }, value.group === undefined);
      }
      await call(options, request, "login-role-remove", { id: ruleId(key) });
    });
    return refusal === undefined ? reply.redirect("/roles", 303) : show(reply.code(400), { refusal });
  });
});
