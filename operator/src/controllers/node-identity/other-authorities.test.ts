import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { makeAuthority, periodFrom } from "./certificates.ts";
import { OtherAuthorities } from "./other-authorities.ts";

const NODE = { namespace: "archives", name: "alpha" };
const authorityOf = (day: string) => makeAuthority("archive-operator-ca", periodFrom(new Date(day), 86_400_000));

test("of two operators that replace each other's certificates, the one with the newer CA yields", () => {
  const elder = authorityOf("2026-01-01");
  const younger = authorityOf("2026-01-02");
  const clock = createFakeClock();
  const ofYounger = new OtherAuthorities(clock);
  const ofElder = new OtherAuthorities(clock);
  const rounds = [1, 2, 3].map(() => {
    const kept = [
      ofYounger.shouldYield(NODE, elder.certificate, younger),
      ofElder.shouldYield(NODE, younger.certificate, elder),
    ];
    ofYounger.replaced(NODE);
    ofElder.replaced(NODE);
    return kept;
  });
  expect(rounds).toEqual([
    [false, false],
    [false, false],
    [true, false],
  ]);
});

test("a former CA that reappears occasionally is replaced each time", () => {
  const former = authorityOf("2026-01-01");
  const ours = authorityOf("2026-01-02");
  const clock = createFakeClock();
  const others = new OtherAuthorities(clock);
  for (let count = 0; count < 5; count++) {
    expect(others.shouldYield(NODE, former.certificate, ours)).toBe(false);
    others.replaced(NODE);
    clock.advance(11 * 60_000);
  }
});
