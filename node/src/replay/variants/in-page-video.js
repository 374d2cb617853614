/**
 * Makes YouTube's player request a film as one file, which is what crawlers store. With Media Source Extensions, it
 * requests formats and byte ranges that depend on the window and the bandwidth. Runs in pages, in every replay mode.
 */
if (/^https?:\/\/(?:\w+\.)?youtube(?:-nocookie)?\.com\//.test(page.url)) {
  for (const name of ["MediaSource", "ManagedMediaSource"]) Reflect.deleteProperty(globalThis, name);
}
