/** `docs/reference/errors.md`, from the tables of problems, exit codes and reasons for missing files. Pure. */
import { EXIT_CODE_MEANINGS, EXIT_CODES } from "../../node/src/contract/config/exit-codes.ts";
import { MISSING_REASONS } from "../../node/src/contract/reports/federation-reports.ts";
import { PROBLEMS } from "../../node/src/web/responses/problem.ts";
import { code, GENERATED, page, sentence, table } from "./markdown.ts";

export function errorsPage(): string {
  const problems = Object.entries(PROBLEMS).map(([name, { status, title, advice, retryable }]) => [
    `<a id="${name}"></a>${code(name)}`,
    String(status),
    sentence(title),
    advice,
    retryable ? "yes" : "no",
  ]);
  const exits = Object.entries(EXIT_CODES).map(([name, number]) => [
    String(number),
    EXIT_CODE_MEANINGS[name as keyof typeof EXIT_CODES],
  ]);
  const reasons = Object.entries(MISSING_REASONS).map(([name, meaning]) => [
    code(name),
    sentence(`${meaning.charAt(0).toUpperCase()}${meaning.slice(1)}`),
  ]);
  return page(
    "# Errors",
    GENERATED,
    `What the conditions of objects in Kubernetes mean: [ArchiveNode](archivenode.md#conditions),
[FederationPeer](federationpeer.md#conditions), [SyncPolicy](syncpolicy.md#conditions), [Crawl](crawl.md#conditions),
[FederationGroup](federationgroup.md#conditions), [ArchiveCollection](archivecollection.md#conditions).`,
    "## Error codes of the HTTP API",
    `Browsers get errors as pages. Other clients get an RFC 9457 problem (\`application/problem+json\`) with these fields:`,
    table(
      ["field", "meaning"],
      [
        [
          "`code`",
          "The error code, as in the table below. Codes are never renamed. `type` is `urn:asfp:problem:CODE`.",
        ],
        ["`title`, `status`", "Meaning of the code, and the HTTP status."],
        ["`detail`", "What is wrong with this request, or with the node."],
        [
          "`instance`",
          "Id of the request. It is also in the header `ASFP-Request-Id` and, if the node itself failed, in its log.",
        ],
        ["`retryable`", "Whether the same request may succeed later without a change."],
        ["`retry_after_ms`", "How long to wait before that; sometimes absent."],
      ],
    ),
    table(["code", "status", "meaning", "what to do", "retryable"], problems),
    "## Exit codes",
    table(["code", "meaning"], exits),
    "## Reasons for missing files",
    `\`archive-node policy list\`, the metric \`archivestream_sync_missing_files\` and the status of a SyncPolicy give one of these reasons for
each file that a [policy](policies.md#policies) wants and that is not here.`,
    table(["reason", "meaning"], reasons),
  );
}
