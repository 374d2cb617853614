/** A primary with a successor is confirmed by that successor, by the operator, or by an administrator. */
import { expect, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import type { ConfirmationResponse } from "../../../node/src/contract/admin/fencing.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";

test("a primary that has lost both the operator and its successor waits for one of them, or for an administrator", async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  await Promise.all([zero.start(), one.start()]);
  const primary = { term: 0, state: "Active", name: zero.name, url: zero.url } as const;
  const fencing = { choice: 1, successor: { name: one.name, url: one.url } };
  const reports = (text: RegExp) => zero.until(`to report ${text}`, ({ message }) => text.test(message));
  const confirm = async (ticket?: string) => {
    const body = JSON.stringify({ term: 0, ticket });
    const request = { method: "POST", headers: { "content-type": "application/json" }, body } as const;
    return (await zero.client.call(ADMIN_PATHS.confirmation, request)).json as ConfirmationResponse;
  };
  await archive.publish({ primary: { ...primary, fencing } });
  await zero.until("to acknowledge its successor", ({ role }) => role?.fencing?.choice === 1);
  expect(await zero.place.ask("primary-confirm", {})).toEqual({ changed: false });

  await one.place.kill();
  await reports(/changes are refused.*library-1/);
  expect(await confirm((await confirm()).ticket)).toMatchObject({ isNeeded: false });
  await reports(/^$/);
  await reports(/changes are refused/);
  expect(await zero.place.ask("primary-confirm", {})).toEqual({ changed: true });
  await reports(/accepts changes although/);
  await one.start();
  await reports(/^$/);

  await zero.place.kill();
  await one.until("to miss the primary", ({ role }) => role?.fencing?.isPrimarySilent === true);
  await archive.publish({ primary: { ...primary, fencing: { ...fencing, isRevoked: true } } });
  await one.until("to stop confirming", ({ role }) => role?.fencing?.isRevoked === true);
  await zero.start();
  await expect(zero.place.ask("primary-confirm", {})).rejects.toThrow("another pod is taking over");
});
