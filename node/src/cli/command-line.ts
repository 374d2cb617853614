/** Runs the command that the arguments name; `declarations/` declares them. A command returns its exit code. */

import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { CommandIo } from "./command-io.ts";
import type { Input, Name } from "./declarations/all-commands.ts";
import { exitCodeOf, messageOf } from "./exit-code.ts";
import { helpText, type Invocation, parseArguments } from "./program.ts";

type Command<I> = (input: I) => Promise<number>;

/** Each command is loaded when it is used, so that `warc check` does not have to load the server. */
const LOADERS: { readonly [N in Name]: () => Promise<Command<Input<N>>> } = {
  serve: async () => (await import("./serve.ts")).serve,
  identity: async () => (await import("./identity.ts")).identity,
  "identity export": async () => (await import("./identity-export.ts")).exportKey,
  "identity import": async () => (await import("./identity-export.ts")).importKey,
  "identity rotate": async () => (await import("./identity.ts")).rotate,
  "identity protect": async () => (await import("./identity.ts")).protect,
  "identity recover": async () => (await import("./identity.ts")).recover,
  "identity revoke": async () => (await import("./identity.ts")).revoke,
  crawl: async () => interruptible((await import("./crawl.ts")).crawl),
  "campaign list": async () => interruptible((await import("./campaign.ts")).list),
  "campaign show": async () => interruptible((await import("./campaign.ts")).show),
  "campaign sites": async () => interruptible((await import("./campaign.ts")).sites),
  "campaign seeds": async () => interruptible((await import("./campaign.ts")).seeds),
  "campaign offers": async () => interruptible((await import("./campaign.ts")).offers),
  "campaign create": async () => (await import("./campaign-changes.ts")).create,
  "campaign add-seeds": async () => (await import("./campaign-changes.ts")).addSeeds,
  "campaign remove-seeds": async () => (await import("./campaign-changes.ts")).removeSeeds,
  "campaign set": async () => (await import("./campaign-changes.ts")).set,
  "campaign invite": async () => (await import("./campaign-changes.ts")).invite,
  "campaign uninvite": async () => (await import("./campaign-changes.ts")).uninvite,
  "campaign assign": async () => (await import("./campaign-changes.ts")).assign,
  "campaign browser": async () => (await import("./campaign-changes.ts")).browser,
  "campaign retry": async () => (await import("./campaign-changes.ts")).retry,
  "campaign pause": async () => (await import("./campaign-changes.ts")).pause,
  "campaign resume": async () => (await import("./campaign-changes.ts")).resume,
  "campaign stop": async () => (await import("./campaign-changes.ts")).stop,
  "campaign start": async () => (await import("./campaign-changes.ts")).start,
  "campaign delete": async () => (await import("./campaign-changes.ts")).remove,
  "campaign accept": async () => (await import("./campaign-changes.ts")).accept,
  "campaign approve": async () => (await import("./campaign-changes.ts")).approve,
  "campaign set-terms": async () => (await import("./campaign-changes.ts")).setTerms,
  "campaign leave": async () => (await import("./campaign-changes.ts")).leave,
  withdraw: async () => (await import("./withdraw.ts")).withdraw,
  "withdraw-page": async () => (await import("./withdraw.ts")).withdrawPage,
  free: async () => (await import("./free.ts")).free,
  freed: async () => (await import("./free.ts")).freed,
  verify: async () => (await import("./verify.ts")).verify,
  check: async () => interruptible((await import("./check.ts")).check),
  search: async () => interruptible((await import("./search.ts")).search),
  coverage: async () => interruptible((await import("./coverage.ts")).coverage),
  copies: async () => interruptible((await import("./copies.ts")).copies),
  "copies fetch": async () => interruptible((await import("./copies.ts")).fetchCopy),
  "copies verify": async () => interruptible((await import("./copies.ts")).verifyCopies),
  "copies report": async () => interruptible((await import("./copy-report.ts")).writeReport),
  "copies check-report": async () => interruptible((await import("./copy-report.ts")).checkReportFile),
  rebuild: async () => (await import("./rebuild.ts")).rebuild,
  "peer invite": async () => (await import("./invitation.ts")).peerInvite,
  "peer accept": async () => (await import("./invitation.ts")).peerAccept,
  "peer invitations": async () => (await import("./invitation.ts")).peerInvitations,
  "peer revoke": async () => (await import("./invitation.ts")).peerRevoke,
  "peer add": async () => (await import("./peer.ts")).peerAdd,
  "peer public": async () => (await import("./other-archives.ts")).peerPublic,
  "copy start": async () => interruptible((await import("./archive-copy.ts")).copyStart),
  "copy list": async () => (await import("./archive-copy.ts")).copyList,
  "copy show": async () => (await import("./archive-copy.ts")).copyShow,
  "copy cancel": async () => (await import("./archive-copy.ts")).copyCancel,
  "peer list": async () => (await import("./peer.ts")).peerList,
  "peer remove": async () => (await import("./peer.ts")).peerRemove,
  backup: async () => interruptible((await import("./backup.ts")).backup),
  backups: async () => interruptible((await import("./backup.ts")).backups),
  restore: async () => interruptible((await import("./backup.ts")).restore),
  "peer approve": async () => (await import("./peer.ts")).peerApprove,
  "peer check": async () => (await import("./peer-check.ts")).peerCheck,
  "peer block": async () => (await import("./peer.ts")).peerBlock,
  "peer unblock": async () => (await import("./peer.ts")).peerUnblock,
  "peer set": async () => (await import("./peer.ts")).peerSet,
  "policy set": async () => (await import("./policy.ts")).policySet,
  "policy show": async () => (await import("./policy.ts")).policyShow,
  "policy add": async () => (await import("./policy.ts")).policyAdd,
  "policy list": async () => interruptible((await import("./policy.ts")).policyList),
  "policy remove": async () => (await import("./policy.ts")).policyRemove,
  "session login": async () => interruptible((await import("./session.ts")).sessionLogin),
  "session add": async () => (await import("./session.ts")).sessionAdd,
  "session list": async () => (await import("./session.ts")).sessionList,
  "session remove": async () => (await import("./session.ts")).sessionRemove,
  "site list": async () => (await import("./site.ts")).siteList,
  "site set": async () => (await import("./site.ts")).siteSet,
  "site reset": async () => (await import("./site.ts")).siteReset,
  "source add": async () => (await import("./source.ts")).sourceAdd,
  "source list": async () => (await import("./source.ts")).sourceList,
  "source show": async () => (await import("./source.ts")).sourceShow,
  "source check": async () => (await import("./source.ts")).sourceCheck,
  "source remove": async () => (await import("./source.ts")).sourceRemove,
  "mirror offers": async () => (await import("./mirror.ts")).mirrorOffers,
  "mirror add": async () => (await import("./mirror.ts")).mirrorAdd,
  "mirror set": async () => (await import("./mirror.ts")).mirrorSet,
  "mirror list": async () => (await import("./mirror.ts")).mirrorList,
  "mirror show": async () => (await import("./mirror.ts")).mirrorShow,
  "mirror consent": async () => (await import("./mirror.ts")).mirrorConsent,
  "mirror decline": async () => (await import("./mirror.ts")).mirrorDecline,
  "mirror adopt": async () => (await import("./mirror.ts")).mirrorAdopt,
  "mirror remove": async () => (await import("./mirror.ts")).mirrorRemove,
  "collection list": async () => (await import("./collection.ts")).collectionList,
  "collection add": async () => (await import("./collection.ts")).collectionAdd,
  "collection set": async () => (await import("./collection.ts")).collectionSet,
  "collection copy": async () => (await import("./collection.ts")).collectionCopy,
  "collection restore": async () => (await import("./collection.ts")).collectionRestore,
  "collection restores": async () => (await import("./collection.ts")).collectionRestores,
  "collection end-restore": async () => (await import("./collection.ts")).collectionEndRestore,
  "collection holders": async () => (await import("./collection.ts")).collectionHolders,
  "collection admit": async () => (await import("./collection.ts")).collectionAdmit,
  "collection reopen": async () => (await import("./collection.ts")).collectionReopen,
  "import pywb": async () => interruptible((await import("./import-pywb.ts")).importPywb),
  "appearance set": async () => (await import("./appearance.ts")).appearanceSet,
  "appearance show": async () => (await import("./appearance.ts")).appearanceShow,
  "relay on": async () => (await import("./relay.ts")).relayOn,
  "relay off": async () => (await import("./relay.ts")).relayOff,
  "relay status": async () => (await import("./relay.ts")).relayStatus,
  cite: async () => (await import("./cite.ts")).cite,
  "cite verify": async () => (await import("./cite.ts")).citeVerify,
  export: async () => interruptible((await import("./export.ts")).exportRows),
  "watch add": async () => (await import("./watch.ts")).watchAdd,
  "watch list": async () => (await import("./watch.ts")).watchList,
  "watch check": async () => (await import("./watch.ts")).watchCheck,
  "watch remove": async () => (await import("./watch.ts")).watchRemove,
  "token create": async () => (await import("./token.ts")).tokenCreate,
  "token list": async () => (await import("./token.ts")).tokenList,
  "token revoke": async () => (await import("./token.ts")).tokenRevoke,
  "warc check": async () => interruptible((await import("./warc-check.ts")).runWarcCheck),
  "warc index": async () => interruptible((await import("./warc-index.ts")).runWarcIndex),
};

/**
 * The first Ctrl-C stops a command after the current record, without a message. The second one stops it immediately.
 * A reader that closes the pipe, such as `head`, has the effect of the first.
 */
function interruptible<I>(run: (input: I, io: CommandIo) => Promise<number>): Command<I> {
  return async (input) => {
    const interrupted = new AbortController();
    const onInterrupt = () => interrupted.abort();
    process.once("SIGINT", onInterrupt);
    const onOutputError = (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
      interrupted.abort();
    };
    process.stdout.on("error", onOutputError);
    try {
      return await run(input, { stdout: process.stdout, stderr: process.stderr, signal: interrupted.signal });
    } catch (error) {
      if (!interrupted.signal.aborted) throw error;
      return EXIT_CODES.interrupted;
    } finally {
      process.off("SIGINT", onInterrupt);
      if (!interrupted.signal.aborted) process.stdout.off("error", onOutputError);
    }
  };
}

async function invoke<N extends Name>({ name, input }: Invocation<N>): Promise<number> {
  const command = await LOADERS[name]();
  return command(input);
}

export async function runCommandLine(args: readonly string[]): Promise<number> {
  try {
    const [first] = args;
    if (first === undefined || first === "help" || args.includes("--help")) {
      process.stdout.write(helpText(args));
      return first === undefined ? EXIT_CODES.usage : EXIT_CODES.ok;
    }
    return await invoke(parseArguments(args));
  } catch (error) {
    process.stderr.write(`archive-node: ${messageOf(error)}\n`);
    return exitCodeOf(error);
  }
}
