/** Spec of an ArchiveNode, part 7: user login. */
import { NAME_IN_ARCHIVE, reference } from "../schema/formats.ts";
import { atomicList, enumOf, object, string } from "../schema/structure.ts";

const roleRule = object(
  { description: "A role, and who gets it." },
  {
    required: {
      role: enumOf({ description: "The role to grant." }, ["reader", "contributor", "administrator"]),
    },
    optional: {
      group: string(
        {
          description: "Name, path or id of a group at the provider. `*`: all its users.",
          absent: "The rule grants nothing.",
        },
        { minLength: 1, maxLength: 256 },
      ),
      collection: string(
        { description: "Only in this collection.", absent: "In the whole archive." },
        { minLength: 1, ...NAME_IN_ARCHIVE },
      ),
    },
  },
);

export const login = object(
  {
    description: "Logins with accounts of an OpenID Connect provider.",
    absent: "The chart's `archiveDefaults.login`; without one, users log in with tokens.",
  },
  {
    required: {
      issuer: string(
        { description: "Issuer URL of the provider." },
        { minLength: 10, maxLength: 2048, pattern: "^https://[^\\s]+$", expected: "a URL that begins with https://" },
      ),
      clientID: string({ description: "Client id of this archive at the provider." }, { minLength: 1, maxLength: 256 }),
    },
    optional: {
      roles: atomicList(
        {
          description: "Role assignments. Users without a role cannot log in.",
          absent: "Only those that administrators add in the browser.",
        },
        roleRule,
        { maxItems: 256 },
      ),
      secretRef: reference({
        description:
          "Secret with `client-secret`, and optionally `ca.crt` if the provider's certificate is from a private CA. The secret is read at each login.",
        absent: "The archive is a public client.",
      }),
      label: string(
        { description: "Name of the provider on the login page.", absent: "Its host." },
        { minLength: 1, maxLength: 64 },
      ),
      scope: string(
        { description: "Scopes to request.", absent: "`openid profile email`." },
        { maxLength: 512, pattern: "^openid( .*)?$" },
      ),
      groupsClaim: string(
        { description: "Claim that lists a user's groups or roles. Dots select a nested claim.", absent: "`groups`." },
        { minLength: 1, maxLength: 128 },
      ),
    },
  },
);
