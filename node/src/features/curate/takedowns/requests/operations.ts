/** The operations on withdrawal requests from peers, and on those that this archive has sent. */

import Type from "typebox";
import type { ArchiveServices } from "../../../../archive/archive.ts";
import type { OtherFiles } from "../../../../archive/withdrawals/other-files.ts";
import type { ReceivedRequest, ReceivedRequests } from "../../../../federation/withdrawals/received-requests.ts";
import { collectionsReached, pageOf } from "../../../../federation/withdrawals/requested-content.ts";
import { OperationError } from "../../../../operations/errors.ts";
import type { Call, Previewed } from "../../../../operations/operation.ts";
import { operationsWith } from "../../../../operations/operation.ts";
import { SignedWithdrawalRequestSchema, WithdrawalResponseSchema } from "../../../../protocol/withdrawal-request.ts";
import { erasureEffects } from "../../trash/deletions.ts";
import { type ContentNeeds, combined, fileEffects, fileRemoval, pageEffects } from "../content-effects.ts";
import type { FeatureNeeds } from "../needs.ts";
import { OTHER_FILES, otherFileFields, withNames, withReach } from "../reach.ts";

const operation = operationsWith<FeatureNeeds>();

const NOTE_CHARS = 500;
const STILL_SHOWN = "Other files may still show some of its captures.";

const { request } = SignedWithdrawalRequestSchema.properties;

export const WITHDRAWAL_REQUEST_OPERATIONS = {
  "withdrawal-request-list": operation.readOnly({
    summary: "The withdrawal requests that peers have sent",
    output: Type.Array(
      Type.Object({
        request,
        ...WithdrawalResponseSchema.properties,
        author: Type.String({ description: "Who decided; may be empty" }),
      }),
    ),
    run: async ({ withdrawalRequests }) => withdrawalRequests.received.all().map(({ sig: _sig, ...shown }) => shown),
    http: {
      route: "GET /api/v1/withdrawal-requests/received",
      list: { name: "requests", keyOf: ({ request: { from, id } }) => `${from}/${id}` },
    },
  }),
  "withdrawal-request-decide": operation({
    summary: "Accept or reject the withdrawal request of a peer",
    description:
      "Accepting withdraws the file or the page from all collections except mirrors, also in the trash. A decision cannot be changed.",
    input: Type.Object({
      peer: Type.String({ maxLength: 128, description: "`from` of the request" }),
      id: Type.String({ maxLength: 64, description: "`id` of the request" }),
      decision: Type.Enum(["accept", "reject"]),
      note: Type.Optional(Type.String({ maxLength: NOTE_CHARS, description: "A comment for the peer" })),
    }),
    output: Type.Object({
      request,
      isNew: Type.Boolean({ description: "False if it was already decided this way" }),
      ...OTHER_FILES,
      omittedFromNote: Type.Optional(
        Type.String({ description: "The end of the comment, if it did not fit after the warning about other files" }),
      ),
    }),
    // Text is removed from the search index of each collection.
    timeoutMs: 10 * 60_000,
    run: async (needs, input, { author, signal }) => {
      const { received } = needs.withdrawalRequests;
      const { peer, id, decision, note: typed = "" } = input;
      const { request, state } = requestFor(received, input);
      const isAccepted = decision === "accept";
      const file = isAccepted && state === "received" ? request.file : undefined;
      const others = await stayingFiles(needs, file, signal);
      const { note, omitted } = noteFor(needs, peer, typed.trim(), others);
      const decided = await received.decide({ peer, id }, { isAccepted, note, author }, signal);
      if (decided === undefined) return { request: requestFor(received, input).request, isNew: false };
      if (file !== undefined) await needs.withdrawals.reportOtherFiles(file, others);
      return { request, isNew: true, ...otherFileFields(others), ...(omitted && { omittedFromNote: omitted }) };
    },
    preview: async (needs, input, call) => {
      const { signal } = call;
      const { request, state } = requestFor(needs.withdrawalRequests.received, input);
      if (state !== "received" || input.decision !== "accept") return { canUndo: false };
      const all: Previewed[] = [];
      for (const name of await collectionsReached(request, needs.collectionList.asIfRecovered(), needs, signal)) {
        const effects =
          request.file === undefined
            ? await pageEffects(needs, name, pageOf(request), signal)
            : await versionEffects(needs, name, request.file, call);
        if (effects === undefined) continue;
        all.push({ ...effects, notes: [{ code: "withdrawn-from", subject: name }, ...(effects.notes ?? [])] });
      }
      const others = await withNames(needs, await stayingFiles(needs, request.file, signal), call);
      const { omitted } = noteFor(needs, input.peer, input.note?.trim() ?? "", others);
      if (omitted !== "") all.push({ notes: [{ code: "comment-shortened", subject: omitted }], canUndo: false });
      return withReach(needs, combined(all), { askPeers: false, stillIn: [], others });
    },
    removes: async (needs, input, { signal }) => {
      const { request, state } = requestFor(needs.withdrawalRequests.received, input);
      const { file } = request;
      if (file === undefined || state !== "received" || input.decision !== "accept") return [];
      const reached = await collectionsReached(request, needs.collectionList.asIfRecovered(), needs, signal);
      return Promise.all(reached.map((name) => fileRemoval(needs, name, file)));
    },
    audit: ({ peer, decision }, { request: { file, address }, isNew }, { federation }) => {
      const subject = `${file ?? address ?? ""}, asked for by ${federation.names.inText(peer)}`;
      return isNew ? { action: decision === "accept" ? "withdraw" : "reject-withdrawal", subject } : undefined;
    },
    http: "PUT /api/v1/withdrawal-requests/received/:peer/:id/decision",
  }),
  "withdrawal-request-list-sent": operation.readOnly({
    summary: "The withdrawal requests that this archive has sent, with the responses of the peers",
    output: Type.Array(
      Type.Object({
        request,
        answer: Type.Optional(WithdrawalResponseSchema),
        author: Type.String({ description: "Who asked; may be empty" }),
        lastError: Type.Optional(Type.String({ description: "Why the last attempt failed" })),
      }),
    ),
    run: async ({ withdrawalRequests }) => withdrawalRequests.sent.all(),
    http: {
      route: "GET /api/v1/withdrawal-requests/sent",
      list: { name: "requests", keyOf: ({ request }) => request.id },
    },
  }),
  "withdrawal-request-refresh": operation.readOnly({
    summary: "Ask the peers now whether they have decided",
    description: "Does not wait for their responses.",
    run: async ({ withdrawalRequests }) => {
      void withdrawalRequests.sent.sendAll();
    },
    http: "POST /api/v1/withdrawal-requests/sent/refresh",
  }),
};

/** The files that show captures of a requested one, and do not go with it. */
async function stayingFiles(
  { withdrawals, collectionList }: FeatureNeeds,
  file: string | undefined,
  signal: AbortSignal,
): Promise<OtherFiles> {
  if (file === undefined) return { files: [], isCut: false };
  return withdrawals.otherFiles({ hash: file }, collectionList.asIfRestored(), signal);
}

/** "Accepted" alone would tell the peer that the captures are gone. It learns only of collections that it may read. */
function noteFor({ access }: FeatureNeeds, nodeId: string, typed: string, { files, isCut }: OtherFiles) {
  const readable = access.allReadable({ kind: "peer", nodeId, isTrusted: true }).map(({ name }) => name);
  if (!(isCut || files.some(({ collection }) => readable.includes(collection)))) return { note: typed, omitted: "" };
  const whole = `${STILL_SHOWN} ${typed}`.trim();
  // A takedown must not fail because of its comment. The cut does not split a surrogate pair.
  const note = whole.slice(0, NOTE_CHARS).replace(/\p{Surrogate}$/u, "");
  return { note, omitted: whole.slice(note.length) };
}

/** Of the longest version that the collection shows, which has the captures of all. Otherwise one is in the trash. */
async function versionEffects(
  needs: ContentNeeds & Pick<ArchiveServices, "withdrawals">,
  collection: string,
  file: string,
  call: Call,
): Promise<Previewed | undefined> {
  const versions = [
    file,
    ...(await needs.withdrawals.versionsOf(collection, file)).map(({ hash }) => hash).toReversed(),
  ];
  for (const effectsOf of [fileEffects, erasureEffects]) {
    for (const hash of versions) {
      const effects = await effectsOf(needs, collection, hash, call);
      if (effects !== undefined) return effects;
    }
  }
  return undefined;
}

/** @throws {OperationError} if there is no such request, or it was decided the other way */
function requestFor(
  received: Pick<ReceivedRequests, "all">,
  { peer, id, decision }: Readonly<Record<"peer" | "id" | "decision", string>>,
): ReceivedRequest {
  const found = received.all().find(({ request }) => request.from === peer && request.id === id);
  if (found === undefined) throw new OperationError("WITHDRAWAL_REQUEST_UNKNOWN", { id });
  if (found.state === "received" || (decision === "accept") === (found.state === "accepted")) return found;
  throw new OperationError("REFUSED", { message: `the request was already ${found.state}` });
}
