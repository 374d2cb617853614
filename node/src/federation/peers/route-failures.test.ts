import { expect, test } from "vitest";
import { PeerError } from "../../platform/outgoing/errors.ts";
import { handshakeResultOf } from "./route-failures.ts";

test("a handshake counts as timed out whatever its reason says", () => {
  const late = new PeerError("UNREACHABLE", { endpoint: "", reason: "other words", isHandshakeLate: true });
  const quoting = new PeerError("UNREACHABLE", { endpoint: "", reason: "no handshake within 5 ms" });
  expect([late, quoting].map(handshakeResultOf)).toEqual(["timeout", "unreachable"]);
});
