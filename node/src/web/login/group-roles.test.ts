import { expect, test } from "vitest";
import { decideRoles } from "./group-roles.ts";

const ID = "0760b6cf-170e-4a14-91b3-4b78e0739963";
const OVERAGE = { _claim_names: { groups: "src1" }, roles: ["archivists"] };

const decided = (claims: Record<string, unknown>, group: string, groupsClaim = "groups") =>
  decideRoles(claims, { groupsClaim, roles: [{ group, role: "administrator" }] });

test.each([
  [{ groups: ["/archivists"] }, "archivists", "groups"],
  [{ groups: ["/archivists"] }, "/archivists", "groups"],
  [{ groups: ["/staff/archivists"] }, "staff/archivists", "groups"],
  [{ groups: [ID] }, ID.toUpperCase(), "groups"],
  [OVERAGE, "archivists", "roles"],
  [{ realm_access: { roles: ["archivists"] } }, "archivists", "realm_access.roles"],
  [{ "https://example.org/groups": ["archivists"] }, "archivists", "https://example.org/groups"],
  [{ hd: "example.org" }, "example.org", "hd"],
])("%j gives the role of %s", (claims, group, claim) => {
  expect(decided(claims, group, claim)).toMatchObject({
    grants: { archive: "administrator" },
    hasTooManyGroups: false,
  });
});

test.each([
  [{ groups: ["/guests/archivists"] }, "full path"],
  [{ groups: ["/archivists/guests", "Archivists"] }, "none of the groups"],
  [{ groups: [ID] }, "use the ids"],
  [OVERAGE, "app roles"],
  [{ hasgroups: true }, "app roles"],
  [{ roles: ["archivists"] }, "no groups in this claim"],
])("%j gives no role, and the reason is: %s", (claims, reason) => {
  const { grants, explanation } = decided(claims, "archivists");
  expect(grants).toBeUndefined();
  expect(explanation.reason).toContain(reason);
});
