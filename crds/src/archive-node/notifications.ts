/** Spec of an ArchiveNode: where notifications are sent. */
import { reference } from "../schema/formats.ts";
import { atomicList, enumOf, object, string } from "../schema/structure.ts";

const ADDRESS = {
  minLength: 3,
  maxLength: 320,
  pattern: "^[^\\r\\n]+@[^\\r\\n]+$",
  expected: "an e-mail address",
} as const;

const webhook = object(
  { description: "Sends each notification as JSON, by POST.", absent: "No webhook is called." },
  {
    required: {
      secretRef: reference({
        description:
          "Secret whose key `url` holds the URL of the webhook. Read for each notification. A port other than 80, 443, 8443 and 8445 needs a rule in `networkPolicy.extraEgress`.",
      }),
    },
    optional: {
      format: enumOf(
        { description: "Format of the requests.", absent: "That of the service in the URL, or else `JSON`." },
        ["JSON", "Teams", "Discord", "Slack"],
      ),
    },
  },
);

const email = object(
  { description: "Sends each notification by e-mail.", absent: "No e-mail is sent." },
  {
    required: {
      secretRef: reference({
        description:
          "Secret whose key `url` holds the URL of the mail server: `smtps://USER:PASSWORD@HOST`, or `smtp://` for STARTTLS. Read for each notification. A port other than 465 and 587 needs a rule in `networkPolicy.extraEgress`.",
      }),
      from: string({ description: "Address of the sender." }, ADDRESS),
      to: atomicList({ description: "Addresses of the recipients." }, string({ description: "Address." }, ADDRESS), {
        minItems: 1,
        maxItems: 16,
      }),
    },
    optional: {
      heloName: string(
        {
          description: "Host name with which the pods greet the mail server (`EHLO`).",
          absent: "The host of `endpoint.publicURL`, or else the domain of `from`.",
        },
        { maxLength: 253, pattern: "^[A-Za-z0-9][-.A-Za-z0-9]*$" },
      ),
    },
  },
);

export const notifications = object(
  {
    description: "Notifications about crawls, backups, peers, copies, consent, watches and problems.",
    absent: "The chart's `archiveDefaults.notifications`, else only those that administrators add.",
  },
  { optional: { webhook, email } },
);
