/**
 * The thread behind `LedgerThread`. It prepares, checks and converts the ledger (the primary's database of what OpenSearch
 * must hold) when that moves to a new primary.
 */
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { adoptLedger, checkLedger, readIdentity, sealLedger } from "../../index/sealed-ledger.ts";
import type { LedgerCalls } from "./ledger-thread.ts";

const calls: LedgerCalls = { identity: readIdentity, seal: sealLedger, check: checkLedger, adopt: adoptLedger };

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "ledger handover" });
});
