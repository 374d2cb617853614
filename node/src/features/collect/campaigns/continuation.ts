/** What continuing a campaign does, and which limit has to be raised first. Pure. */
import { isLimit } from "../../../model/crawls/campaign-requests.ts";
import { type CampaignProgress, isBlockedByLimit } from "../../../model/crawls/campaign-view.ts";
import type { CampaignTerms } from "../../../protocol/campaign.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { timeText } from "../../../web/ui/transfer-progress.ts";

const { count, number, size } = FORMATS.en;

/** The options of the limits that are set, with their values. */
function optionsText(prefix: string, { pages, bytes, seconds }: Partial<CampaignTerms["limits"]> = {}): string {
  const options = [
    isLimit(pages) && `${prefix}-pages (now ${number(pages)})`,
    isLimit(bytes) && `${prefix}-size (now ${size(bytes)})`,
    isLimit(seconds) && `${prefix}-time (now ${timeText(seconds)})`,
  ];
  return options.filter(Boolean).join(" or ");
}

function runAdvice({ name, role, definition, progress }: CampaignStatus): string | undefined {
  if (progress === undefined || !isBlockedByLimit(progress)) return undefined;
  const options = optionsText("--max", definition?.terms.limits);
  const remedies = [
    options &&
      (role === "owner" ? `raise ${options} with archive-node campaign set ${name}` : `its owner can raise ${options}`),
    progress.participants.some(({ state, isOwner }) => state === "limit" && !isOwner) &&
      "a participant that has its own limits raises them with archive-node campaign set-terms",
  ];
  return `the run has reached a limit: ${remedies.filter(Boolean).join("; ")}`;
}

function hostAdvice({ name, role, definition, progress }: CampaignStatus): string | undefined {
  if (progress?.sitesCutOff === undefined) return undefined;
  const { sitesCutOff, sitesToContinue, totals, state } = progress;
  const urls = count(totals.problems["host-limit"] ?? 0, "URL", "URLs");
  const fact = `a limit per host left out ${urls} of ${count(sitesCutOff, "site", "sites")}`;
  if (role !== "owner" || state === "stopped") return fact;
  const next = `run archive-node campaign continue ${name}`;
  if (sitesToContinue !== undefined) return `${fact}: ${next}`;
  const options = optionsText("--max-host", definition?.terms.host_limits);
  return `${fact}: raise ${options} with archive-node campaign set ${name}, then ${next}`;
}

/** One line for each kind of limit that has left something out, with the remedy. */
export function limitAdvice(status: CampaignStatus): readonly string[] {
  return [runAdvice(status), hostAdvice(status)].filter((line) => line !== undefined);
}

/** URLs beyond a limit per host are fetched by `retry`, because participants of every version follow that. */
const EFFECTS = {
  retry: "the URLs that a limit per host left out are fetched as far as it now allows, and failures are tried again",
  continue: "the pages that were cut short are captured again",
};

interface Continuation {
  readonly actions: readonly (keyof typeof EFFECTS)[];
  /** What happens, or why nothing can. */
  readonly text: string;
  readonly isRefused: boolean;
}

const refused = (reason: string) => ({ actions: [], text: `nothing can be continued: ${reason}`, isRefused: true });

export function continuationOf(status: CampaignStatus): Continuation {
  const { name, progress } = status;
  if (progress?.run === undefined) return refused("no run has begun");
  const { state, totals, sitesToContinue } = progress;
  if (state === "stopped") return refused(`the run was stopped; archive-node campaign start ${name} begins a new one`);
  if (isBlockedByLimit(progress)) return refused(limitAdvice(status).join("; "));
  const actions: (keyof typeof EFFECTS)[] = [];
  if (sitesToContinue !== undefined) actions.push("retry");
  if (totals.problems["cut-short"]) actions.push("continue");
  const effects = [...actions.map((action) => EFFECTS[action]), unfinishedText(progress)].filter(Boolean);
  const left = sitesToContinue === undefined ? hostAdvice(status) : undefined;
  if (effects.length > 0) return { actions, text: [...effects, left].filter(Boolean).join("; "), isRefused: false };
  const open = `the run is ${state}; see archive-node campaign show ${name}`;
  return refused(left ?? (state === "complete" ? "nothing was cut short" : open));
}

/** Sites that a limit of the run has interrupted need no command. */
function unfinishedText({ state, participants }: CampaignProgress): string | undefined {
  const behind = state === "blocked" ? participants.filter((one) => one.awaitsApproval) : [];
  if (state !== "running" && behind.length === 0) return undefined;
  const needsApproval = behind.length > 0 && !behind.some((one) => one.isOwner);
  return `the unfinished sites go on by themselves${needsApproval ? " once the participants approve the changes" : ""}`;
}
