/** How transfers run: when, how fast, how files are verified, what happens on failure, how many copies are kept. */
import { durationOrderRule } from "../schema/durations.ts";
import { duration, quantity } from "../schema/formats.ts";
import { wholeBytesRule } from "../schema/meaning.ts";
import { cel, type Docs, enumOf, integer, object } from "../schema/structure.ts";
import { bandwidth, windowList } from "../schema/windows.ts";

export const windows = windowList(
  {
    description:
      "When transfers may begin, in `timeZone`. A transfer that is still running when the window closes continues at `limits.bandwidth` or, if that is not set, at the lowest `bandwidth` of the windows. With an empty list, the policy is not accepted.",
    absent: "Always.",
  },
  bandwidth("policy-window-bandwidth-whole", "windows[].bandwidth", {
    description: "Bytes per second and node while it is open, e.g. `10Mi`; if windows overlap, the lowest applies.",
    absent: "`limits.bandwidth`.",
  }),
);

export const limits = object(
  { description: "Limits for this policy on each node." },
  {
    optional: {
      bandwidth: quantity({ description: "Bytes per second and node, e.g. `10Mi`.", absent: "No limit." }),
      dailyQuota: quantity({
        description: "Bytes per UTC day and node. Transfers in progress are completed when it is reached.",
        absent: "No limit.",
        cel: [wholeBytesRule("policy-daily-quota-whole", "limits.dailyQuota")],
      }),
      concurrency: integer(
        { description: "Concurrent transfers per node.", absent: "6." },
        { minimum: 1, maximum: 64 },
      ),
      maxItemSize: quantity({ description: "Larger files are skipped.", absent: "`64Gi`, which is also the maximum." }),
    },
  },
);

export const verification = object(
  { description: "How received files are checked." },
  {
    optional: {
      mode: enumOf(
        {
          description:
            "`Digest` checks the file's hash; `Full` also refuses files with damaged records or wrong record digests.",
          absent: "`Digest`.",
        },
        ["Digest", "Full"],
      ),
    },
  },
);

export const conflict = object(
  { description: "Two different files under one file name." },
  {
    optional: {
      strategy: enumOf(
        {
          description: "Which one keeps the name; no file is lost, each is stored under its hash.",
          absent: "`KeepBoth`.",
        },
        ["KeepBoth", "KeepLocal", "KeepRemote"],
      ),
    },
  },
);

export const failure = object(
  { description: "What happens when a peer fails." },
  {
    optional: {
      backoff: object(
        {
          description: "Exponential backoff between attempts.",
          cel: [durationOrderRule("policy-backoff-order", "failure.backoff")],
        },
        {
          optional: {
            min: duration({ description: "Initial delay.", absent: "`2s` for a peer, `5s` for a file." }),
            max: duration({ description: "Maximum delay.", absent: "`5m` for a peer, `1h` for a file." }),
          },
        },
      ),
      deadline: duration({
        description: "A run that takes longer is stopped and counted as failed; the next one resumes from there.",
        absent: "No deadline.",
      }),
    },
  },
);

const copies = (description: string, absent: string) => integer({ description, absent }, { minimum: 1, maximum: 100 });

/** @param rule - id of the rule about their order, and their path for its message */
export const copyCounts = (
  rule: { readonly id: string; readonly field: string },
  docs: Omit<Docs, "cel">,
  defaults = { minCopies: "2.", targetCopies: "3." },
) =>
  object(
    {
      ...docs,
      cel: [
        cel({
          id: rule.id,
          rule: "(!has(self.minCopies) || !has(self.targetCopies) || self.minCopies <= self.targetCopies) && (!has(self.targetCopies) || !has(self.maxCopies) || self.targetCopies <= self.maxCopies) && (!has(self.minCopies) || !has(self.maxCopies) || self.minCopies <= self.maxCopies)",
          message: `${rule.field}.minCopies, targetCopies and maxCopies must not decrease in this order: change one of them`,
        }),
      ],
    },
    {
      optional: {
        minCopies: copies(
          "A file with fewer verified copies is at risk. Holders that divide a collection replace an unreachable copy at once if fewer than this remain, otherwise after 6 hours. A group replaces an unreachable holder after its grace period.",
          defaults.minCopies,
        ),
        targetCopies: copies("Desired number of copies.", defaults.targetCopies),
        maxCopies: copies(
          "A divided mirror or a policy with `replication` deletes a surplus copy that it made once this many other archives have promised to keep the file.",
          "5.",
        ),
      },
    },
  );

export const replication = copyCounts(
  { id: "policy-copies-order", field: "replication" },
  {
    description:
      "How many nodes should hold each file. Defaults adapt so that `minCopies` ≤ `targetCopies` ≤ `maxCopies`. Each node decides independently, and those with more free space copy more files. Copies are spread over regions, domains and networks.",
    absent: "Every matched node copies every file.",
  },
);
