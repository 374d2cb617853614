import { expect, test } from "vitest";
import { SecretMasker } from "./secret-masker.ts";

const TOKEN = "k3J9x0Qm2Zp7";

function secretsIn(...texts: readonly string[]): SecretMasker {
  const secrets = new SecretMasker();
  for (const text of texts) secrets.learn(text);
  return secrets;
}

test("random-looking values are masked in any encoding", () => {
  const secrets = secretsIn(`s%3A${TOKEN}.rest`, '{"user": 7, "jwt": "eyJhbGci0iJI.eyJzdWIi0iI3.c2lnbmF0dXJl01a2b"}');
  expect(secrets.hideInText(`<meta content="${TOKEN}">`)).toBe(`<meta content="${"x".repeat(TOKEN.length)}">`);
  expect(secrets.hideInText("token=eyJzdWIi0iI3")).toBe("token=xxxxxxxxxxxx");
});

test("ordinary words, dates and versions stay in pages", () => {
  const page = '<link href="/bootstrap5/theme-dark.css"><time datetime="2026-12-24T10:00">accepted 31536000</time>';
  const cookies = ["bootstrap5", "theme-dark", "2026-12-24T10:00:00", "accepted", "max-age=31536000", "section-12345"];
  expect(secretsIn(...cookies).hideInText(page)).toBe(page);
});

test("a secret is found across a chunk boundary, and nothing is lost", async () => {
  const text = `${"fern ".repeat(3_000)}${TOKEN}${" moss".repeat(3_000)}`;
  for (const cut of [1, 15_000, 15_005, 15_012]) {
    const pieces = async function* () {
      yield Buffer.from(text.slice(0, cut));
      yield Buffer.from(text.slice(cut));
    };
    const hidden: Buffer[] = [];
    let found = 0;
    const count = () => {
      found += 1;
    };
    for await (const piece of secretsIn(TOKEN).hideIn(pieces(), count)) hidden.push(piece);
    expect(Buffer.concat(hidden).toString()).toBe(text.replace(TOKEN, "x".repeat(TOKEN.length)));
    expect(found).toBeGreaterThan(0);
  }
});
