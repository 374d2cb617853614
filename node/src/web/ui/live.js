// Keeps a part of the page up to date while something in it runs, and opens the next page when it is ready.
(async () => {
  // Poll faster if the user is waiting for a next page.
  const PAUSE_MS = { usual: 1_000, awaited: 200 };
  const live = () => /** @type {HTMLElement & { dataset: { next?: string } }} */ (document.getElementById("live"));
  // The focused element is kept, so that a button does not disappear just before it is pressed.
  /**
   * @param {Element} shown
   * @param {Element} current
   */
  const update = (shown, current) => {
    if (shown.isEqualNode(current)) return;
    const children = [...current.children];
    const isSame =
      shown.children.length === children.length && shown.cloneNode(false).isEqualNode(current.cloneNode(false));
    if (isSame && shown.contains(document.activeElement)) {
      for (const [at, child] of [...shown.children].entries()) update(child, /** @type {Element} */ (children[at]));
    } else {
      shown.replaceWith(current);
    }
  };
  while (live().querySelector("[data-running]") !== null) {
    const pauseMs = live().dataset.next === undefined ? PAUSE_MS.usual : PAUSE_MS.awaited;
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    const answer = await fetch(location.href, { headers: { accept: "text/html" } }).catch(() => undefined);
    if (answer?.ok !== true) continue;
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const current = page.getElementById("live");
    if (current === null) continue;
    for (const { id } of live().querySelectorAll("details[open]")) page.getElementById(id)?.setAttribute("open", "");
    update(live(), current);
    // Screen readers announce changes to it.
    const status = /** @type {HTMLElement} */ (document.getElementById("status"));
    const { textContent, className } = /** @type {HTMLElement} */ (page.getElementById("status"));
    status.className = className;
    if (status.textContent !== textContent) status.textContent = textContent;
  }
  const { next = "" } = live().dataset;
  if (next !== "") location.replace(next);
})();
