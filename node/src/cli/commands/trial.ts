/** `archive-node trial list|start|keep|discard`: runs of sites and crawls that only the staff sees. */
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { SITE_STATES } from "../../model/sites/site-history.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { tableOf } from "../table.ts";

const COLLECTION = { "--collection NAME": "Default: `default`." } as const;
const DONE = { start: "trial requested", keep: "kept", discard: "discarded" } as const;

function withoutHeld<Trial extends { readonly isHeld?: boolean }>(
  trials: readonly Trial[],
  action: keyof typeof DONE,
): readonly Trial[] {
  const others = trials.filter(({ isHeld }) => isHeld !== true || action !== "keep");
  const held = trials.length - others.length;
  if (held > 0) warn(`private or behind a login: ${held}. See trial list, and name each to keep it`);
  return others;
}

const nothingDone = (ended: readonly unknown[]): string =>
  ended.length > 0 ? "none was kept" : "no trial has ended with this state";

const change = (action: keyof typeof DONE, description: string) =>
  archiveCommand({
    description: `${description} NAME is the address of a site, or the id of a crawl or a trial. Needs a running node.`,
    operands: ["[NAME...]"],
    options: {
      ...COLLECTION,
      "--state STATE":
        "Instead of names: the trials that have ended with this state, such as `fine`, or `any`. Those that are private or behind a login are kept only by name.",
    },
    run: async ({ collection = "default", name: typed, state: wanted }, { call, show }) => {
      const state = wanted === undefined ? undefined : oneOf("--state", [...SITE_STATES, "any"] as const, wanted);
      if ((state === undefined) === (typed.length === 0)) throw badUsage("give either names or --state");
      const { trials } = state === undefined ? { trials: [] } : await call("trial-list", { collection });
      const ended = trials.filter((one) => one.stage === "ready" && (state === "any" || one.state === state));
      const names = [...typed, ...withoutHeld(ended, action).map(({ id, name }) => id ?? name)];
      if (names.length === 0) return show({ done: [], refused: [] }, nothingDone(ended));
      const outcome = await call(`trial-${action}`, { collection, names });
      for (const { name, problem } of outcome.refused) warn(printable(`${name}: ${problem}`));
      await show(outcome, outcome.done.map((name) => `${printable(name)}: ${DONE[action]}`).join("\n"));
      return outcome.refused.length === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  });

export const COMMANDS: Commands = {
  "trial list": archiveCommand({
    description: "Lists the trials that are not decided, with what they have found. Needs a running node.",
    options: COLLECTION,
    run: async ({ collection = "default" }, { call, show }) => {
      const result = await call("trial-list", { collection });
      const table = tableOf(result.trials, {
        NAME: ({ name }) => printable(name),
        STAGE: ({ stage, isHeld }) => (isHeld ? `${stage} (private)` : stage),
        STATE: ({ state = "-", cause }) => (cause === undefined ? state : `${state} (${cause})`),
        PAGES: "pages",
        "WAITS UNTIL": ({ expiresMs }) => (expiresMs ? new Date(expiresMs).toISOString().slice(0, 10) : "-"),
        ID: ({ id = "-" }) => id,
        TITLE: ({ title }) => printable(title),
      });
      return show(result, table.trimEnd());
    },
  }),
  "trial start": change("start", "Starts trials of listed sites and of crawls, and discards their undecided ones."),
  "trial keep": change("keep", "Adds the captures of trials to the collection, and publishes their new sites."),
  "trial discard": change("discard", "Puts the captures of trials into the trash."),
};
