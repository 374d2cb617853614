/** An invitation survives mail programs, and damage to it is named. */
import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { formatInvitation, type Invitation, newInvitationSecret, parseInvitation } from "./invitation.ts";

const INVITATION: Invitation = {
  node_id: "a".repeat(64),
  name: "Bibliothèque <b>",
  addresses: ["https://archive.example.org:8443/api/v1/federation"],
  secret: newInvitationSecret(),
  expires_at: 1_800_000_000_000,
};
const TEXT = formatInvitation(INVITATION);
const wrapped = (separator: string) => TEXT.replace(/.{60}/g, `$&${separator}`);
const withChecksum = (start: string) => `${start}.${hash("sha256", start).slice(0, 8)}`;

test.each([
  ["as printed", `${TEXT}\n`],
  ["in quotes", ` “${TEXT}” `],
  ["wrapped", wrapped("\r\n")],
  ["in a reply", `> ${wrapped("\n> ")}`],
  ["with soft line breaks", wrapped("=\n")],
  ["with invisible characters", wrapped("\u200b")],
  ["in a message", `Hello. Here it is:\n${TEXT}\nRegards, Ada.`],
])("an invitation is read %s", (_name, text) => {
  expect(parseInvitation(text)).toEqual({ invitation: INVITATION });
});

test("every cut and every changed character is reported", () => {
  for (let at = "asfp-invite".length; at < TEXT.length; at += 1) {
    expect(parseInvitation(TEXT.slice(0, at))).toEqual({ problem: "CutOff" });
    const changed = `${TEXT.slice(0, at)}${TEXT[at] === "x" ? "y" : "x"}${TEXT.slice(at + 1)}`;
    expect(parseInvitation(changed)).toEqual({ problem: at === TEXT.lastIndexOf(".") ? "CutOff" : "Mistyped" });
  }
  expect(parseInvitation(TEXT.slice(5))).toEqual({ problem: "NotAnInvitation" });
});

test("other versions and unsafe members are refused, and unknown members are ignored", () => {
  const unreadable = [
    withChecksum("asfp-invite2.abc"),
    withChecksum("asfp-invite1.abc"),
    formatInvitation({ ...INVITATION, name: "\u001b[2J" }),
    formatInvitation({ ...INVITATION, addresses: ["file:///archive"] }),
  ];
  for (const text of unreadable) expect(parseInvitation(text)).toEqual({ problem: "OtherVersion" });
  const extended = { ...INVITATION, later: [] };
  expect(parseInvitation(formatInvitation(extended))).toEqual({ invitation: extended });
});
