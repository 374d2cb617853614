/**
 * Which buttons a crawl's browser presses to get rid of consent banners, and which it leaves alone.
 *
 * @module-tag system
 */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { callInPage } from "../../../node/src/collect/browser/in-page-calls.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";

/** A sentence, the label that accepts everything, and other labels. */
const LANGUAGES = [
  ["Používáme soubory cookie.", "Souhlasím", "Nesouhlasím", "Nastavení"],
  ["Käytämme evästeitä.", "Hyväksy kaikki", "Hyväksy valitut", "En hyväksy"],
  ["Χρησιμοποιούμε μπισκότα.", "ΑΠΟΔΟΧΗ ΟΛΩΝ", "Δεν συμφωνώ"],
  ["Сайтът използва бисквитки.", "Приемам", "Не приемам"],
  ["Ми використовуємо кукі.", "Погоджуюсь", "Налаштування"],
  ["Az oldal sütiket használ.", "Elfogadom", "Nem fogadom el"],
  ["Svetainėje naudojami slapukai.", "Sutinku", "Nesutinku"],
  ["Mēs izmantojam sīkdatnes.", "Piekrītu", "Nepiekrītu"],
  ["Kasutame küpsiseid.", "Nõustun", "Ei nõustu"],
  ["Ta strona używa ciasteczek.", "Zgadzam się", "Nie zgadzam się"],
  ["Сајт користи колачиће.", "У реду", "Сазнај више"],
  ["Çerezleri kullanıyoruz.", "KABUL EDİYORUM", "Kabul etmiyorum"],
  ["Við notum vafrakökur.", "Samþykkja", "Hafna"],
  ["Vi bruker informasjonskapsler.", "Godta alle", "Godta nødvendige"],
  ["Úsáidimid fianáin.", "Glac le gach fianán", "Diúltaigh"],
  ["Nous utilisons des traceurs.", "J’accepte", "Continuer sans accepter"],
  ["Wir verwenden Cookies.", "Alle zulassen", "Nur notwendige akzeptieren", "Nicht zustimmen"],
];
const buttons = (...labels: readonly string[]) => labels.map((label) => `<button>${label}</button>`).join("");
const overlay = (content: string) => `<div style="position: fixed">${content}</div>`;

describe.skipIf(!hasBrowser())("consent banners", () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
  });
  afterAll(() => browser.close());

  /** @returns the labels of the buttons that are pressed */
  async function pressedIn(html: string, isLoggedIn = false): Promise<unknown> {
    await page.goto("about:blank");
    await page.setContent(`<h1>Ferns</h1>${html}
      <script>pressed = []; onclick = (event) => pressed.push(event.composedPath()[0].textContent)</script>`);
    for (const _round of [1, 2]) {
      await callInPage(page.mainFrame(), "reader", "pass", 1_000, isLoggedIn);
      await callInPage(page.mainFrame(), "reader", "press");
    }
    return page.evaluate("pressed");
  }

  test.each(LANGUAGES)("%s: only “%s” is pressed", async (sentence, accept, ...others) => {
    expect(await pressedIn(overlay(`<p>${sentence}</p>${buttons(...others, accept)}`))).toEqual([accept]);
  });

  test.each([
    ["of an unknown language", overlay(`Cookie ᚠ<button class="deny">ᚢ</button><span id="acceptAll">ᚦ</span>`), "ᚦ"],
    ["in the flow of the page", `<div class="site-cookie-banner"><p>ᚠ</p>${buttons("Aceptar")}</div>`, "Aceptar"],
    [
      "in a shadow root",
      `<div><template shadowrootmode="open">${overlay(`Cookies ${buttons("Tillad alle")}`)}</template></div>`,
      "Tillad alle",
    ],
    ["that is a dialog", `<div role="dialog">Cookies ${buttons("×", "Akkoord")}</div>`, "Akkoord"],
  ])("a banner %s is accepted", async (_name, html, label) => {
    expect(await pressedIn(html)).toEqual([label]);
  });

  test.each([
    ["an article", `<article>About cookies and consent ${buttons("I agree")}</article>`],
    ["an invitation", overlay(`Ann has invited you to her group of gardeners ${buttons("Accept")}`)],
    ["a menu", overlay(`<a href="/privacy">Privacy</a>${buttons("Accepted papers")}`)],
    ["a newsletter", overlay(`We respect your privacy <input type="email">${buttons("I agree")}`)],
    ["a shop", overlay(`Chocolate cookies <button class="btn-success">Buy</button>`)],
    [
      "an invitation that links to a policy",
      overlay(`Ann has invited you to her group of gardeners. <a href="/p">Privacy</a>${buttons("Accept")}`),
    ],
    ["new terms", overlay(`We have changed our terms of service and privacy policy. ${buttons("I agree")}`)],
    ["a confirmation", overlay(`Delete all your personal data? ${buttons("Yes", "OK")}`)],
    ["a German confirmation", overlay(`Das Rezept „Cookies“ wirklich löschen? ${buttons("Ja")}`)],
    ["a button that does more", overlay(`Cookies <button class="accept">Delete my account</button>`)],
    ["a hidden banner", overlay(`<p style="visibility: hidden">Cookies ${buttons("Accept")}</p>`)],
  ])("nothing is pressed in %s", async (_name, html) => {
    expect(await pressedIn(html)).toEqual([]);
  });

  test.each([
    ["We use cookies in order to count visits. You can delete them. Is that all right?", ["Accept"]],
    ["Ferns Ltd would like to read your personal data.", []],
    ["Our terms of service and our rules for cookies have changed.", []],
  ])("with a login, “%s” gets the answers %j", async (text, labels) => {
    const html = overlay(`<p>${text}</p>${buttons("Accept")}`);
    expect([await pressedIn(html), await pressedIn(html, true)]).toEqual([["Accept"], labels]);
  });
});
